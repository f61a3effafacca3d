import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";

/** Requests over HTTP/1.1, with one connection for each running query. */
export class Server {
  private readonly agent = new Agent({ keepAlive: true });

  constructor(private readonly url: string) {}

  async run(ksql: string): Promise<void> {
    await text(await this.send("/ksql", { ksql, streamsProperties: { "auto.offset.reset": "earliest" } }));
  }

  /** Resolves when the query has started. */
  open(sql: string): Promise<IncomingMessage> {
    return this.send("/query-stream", { sql });
  }

  async metric(name: string): Promise<number> {
    const metrics = await text(await this.send("/metrics"));
    return Number(new RegExp(`^${name} (\\S+)$`, "m").exec(metrics)![1]);
  }

  close(): void {
    this.agent.destroy();
  }

  private async send(path: string, body?: object): Promise<IncomingMessage> {
    const headers = { "content-type": "application/json" };
    const sent = request(this.url + path, { method: body ? "POST" : "GET", agent: this.agent, headers });
    const [response] = (await once(sent.end(body && JSON.stringify(body)), "response")) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Error(`${path}: ${response.statusCode} ${await text(response)}`);
    return response;
  }
}

export async function rowsOf(response: IncomingMessage): Promise<unknown[]> {
  const [, ...lines] = (await text(response)).trim().split("\n");
  return lines.map((line): unknown => JSON.parse(line));
}
