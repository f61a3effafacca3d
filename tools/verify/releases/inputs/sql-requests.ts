// Statements and queries through the HTTP API of a site's SQL server.
import { Unordered } from "./differences";
import type { Site, SqlProperties } from "./site";

const REQUEST_MS = 120_000;

export interface Selected {
  readonly columns: string[];
  readonly rows: Unordered;
}

export class SqlUser {
  constructor(
    readonly name: string,
    private readonly properties?: SqlProperties,
  ) {}

  /** The address at which requests have this user's credentials and properties. */
  urlAt(site: Site): Promise<string> {
    return site.url("sql", this.name, this.properties);
  }

  async execute(site: Site, ksql: string): Promise<void> {
    await this.post(site, "/ksql", { ksql, streamsProperties: { "auto.offset.reset": "earliest" } });
  }

  /** The rows stay JSON text, which keeps large numbers exact. */
  async select(site: Site, sql: string): Promise<Selected> {
    const [header, ...lines] = (await this.post(site, "/query-stream", { sql: `${sql};` })).trim().split("\n");
    const { columnNames, columnTypes } = JSON.parse(header!) as Record<"columnNames" | "columnTypes", string[]>;
    const error = lines.find((line) => !line.startsWith("["));
    if (error) throw new Error(error);
    return { columns: columnNames.map((name, index) => `${name} ${columnTypes[index]}`), rows: new Unordered(lines) };
  }

  private async post(site: Site, path: string, body: object): Promise<string> {
    const response = await fetch((await this.urlAt(site)) + path, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(REQUEST_MS),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`status ${response.status}: ${text}`);
    return text;
  }
}
