// A client of ksqlDB's HTTP API.
import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { registryOptions, type Session, SQL_SERVER } from "@moldau/admin-kit";
import { httpsOptions, type TlsOptions } from "@moldau/client";
import { authorizationHeader, HttpClient, TransportError } from "@moldau/http-client";
import { isObject, type Json, type JsonObject, parseJson } from "@moldau/schema-language";
import type { RegistryAuth } from "@moldau/serdes";

const DELIMITED = "application/vnd.ksqlapi.delimited.v1";

/** The server has rejected a statement, or a query has failed. */
export class ServerError extends Error {
  override readonly name = "ServerError";

  constructor(
    message: string,
    readonly status: number,
  ) {
    super(message);
  }
}

/** A result of /ksql. */
export interface Entity {
  readonly "@type": string;
  readonly [field: string]: unknown;
}

export interface Request {
  readonly ksql: string;
  readonly streamsProperties?: Readonly<Record<string, unknown>>;
  readonly commandSequenceNumber?: number | undefined;
}

export interface QueryResponse {
  /** Set if each row replaces the earlier one with the same values in these columns. */
  readonly keyColumns: readonly number[] | undefined;
  /** About properties that have no effect, and sources that are out of date. */
  readonly warning?: string | undefined;
  /** The lines that have arrived together. */
  readonly batches: AsyncIterable<readonly string[]>;
}

export interface ServerAddress {
  readonly url: string;
  readonly auth?: RegistryAuth | undefined;
  readonly tls?: boolean | TlsOptions | undefined;
}

export class SqlClient {
  readonly url: string;
  private readonly http: HttpClient;

  /** With the credentials and certificates of the cluster, if the server is known to belong to it. */
  static async of(session: Session, server: string | undefined): Promise<SqlClient> {
    const { url, auth, tls } = await registryOptions(await session.target(), server, session.terminal, SQL_SERVER);
    return new SqlClient({ url: [url].flat()[0]!, auth, tls });
  }

  constructor(private readonly address: ServerAddress) {
    const { protocol, host, pathname } = new URL(address.url);
    this.url = `${protocol}//${host}${pathname.replace(/\/$/, "")}`;
    this.http = new HttpClient({ tls: typeof address.tls === "object" ? httpsOptions(address.tls) : undefined });
  }

  async execute(request: Request, signal: AbortSignal): Promise<Entity[]> {
    return JSON.parse(await text(await this.post("/ksql", request, "application/json", signal))) as Entity[];
  }

  /** For SELECT, each line is an item for `parseItem`, which can also be a warning. For PRINT it is text. */
  async query(request: Request, signal: AbortSignal, accept = DELIMITED): Promise<QueryResponse> {
    const response = await this.post("/query", request, accept, signal);
    const keys = response.headers["moldau-key-columns"] as string | undefined;
    return {
      keyColumns: keys === undefined ? undefined : (JSON.parse(keys) as number[]),
      warning: response.headers["moldau-warning"] as string | undefined,
      batches: linesOf(response),
    };
  }

  close(): void {
    this.http.close();
  }

  private async post(path: string, body: Request, accept: string, signal: AbortSignal): Promise<IncomingMessage> {
    const headers = {
      "content-type": "application/json",
      accept,
      "moldau-inline-warnings": "true",
      ...(await authorizationHeader(this.address.auth)),
    };
    const request = { method: "POST", url: new URL(this.url + path), headers, body: JSON.stringify(body), signal };
    const response = await this.http.open(request).catch((error: unknown) => {
      if (!(error instanceof TransportError)) throw error;
      const why = error.code === "ECONNREFUSED" ? "connection refused" : error.reason;
      throw new Error(`cannot reach ${this.url} (${why}): ${remedyOf(error, this.url)}`);
    });
    if (response.statusCode === 200) return response;
    const status = response.statusCode!;
    const hints: Record<number, string> = {
      401: "; put the credentials and ksql.server.url in a profile or a --command-config file",
      404: `; check that ${this.url} is a SQL server`,
    };
    throw new ServerError(
      `${messageOf(await text(response)) ?? `${this.url} responded with ${status}`}${hints[status] ?? ""}`,
      status,
    );
  }
}

/** Numbers keep all their digits. @throws ServerError if the item reports that the query has failed */
export function parseItem(line: string): JsonObject {
  const item = parseJson(line, { exactDecimals: true }) as JsonObject;
  throwIfError(item);
  return item;
}

export function throwIfError(item: Json): void {
  const error = isObject(item) ? item.get("errorMessage") : undefined;
  if (isObject(error)) throw new ServerError(error.get("message") as string, 200);
}

function remedyOf({ code = "" }: NodeJS.ErrnoException, url: string): string {
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") return "use a name that the server's certificate contains";
  if (/SELF_SIGNED|UNABLE_TO_(?:GET_ISSUER|VERIFY)/.test(code)) {
    return "pass the cluster's CA and credentials with --command-config or a profile";
  }
  if (code === "ECONNRESET" && url.startsWith("http:")) return "if the server uses TLS, write https:// in its address";
  if (code === "EPROTO") return "if the server does not use TLS, write http:// in its address";
  if (code === "ERR_PROXY_UNREACHABLE") return "correct HTTP_PROXY or HTTPS_PROXY, or add the host to NO_PROXY";
  return "start a SQL server with moldau up, or name it with --server";
}

function messageOf(body: string): string | undefined {
  try {
    return (JSON.parse(body) as { message?: string }).message;
  } catch {
    return undefined;
  }
}

async function* linesOf(response: IncomingMessage): AsyncIterable<string[]> {
  let rest = "";
  try {
    for await (const chunk of response.setEncoding("utf8") as AsyncIterable<string>) {
      const lines = chunk.split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop()!;
      yield lines.filter((line) => line !== "");
    }
  } catch (error) {
    throw new Error("the connection to the SQL server was lost before the result was complete", { cause: error });
  }
  if (rest !== "") yield [rest];
}
