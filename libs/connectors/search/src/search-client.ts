// Requests to a cluster. Elasticsearch 7 to 9 and OpenSearch agree on the few routes that the sink uses, whereas each
// official client accepts only its own product.
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import {
  ConfigError,
  type Context,
  errorKindOf,
  RetriableError,
  type SinkContext,
  type SinkRecord,
} from "@moldau/connect";
import {
  basicAuthorization,
  ConnectorHttp,
  type HttpResponse,
  proxyOf,
  retryAfterMs,
  tlsOf,
} from "@moldau/connectors-kit";
import { type SearchConfig, TLS_PREFIX } from "./config";
import { describe, type Failure, failureOf, verdictOf } from "./failures";

export interface SearchRequest {
  readonly method: "GET" | "PUT" | "POST";
  /** The path, without a leading slash. Names in it must be percent-encoded. */
  readonly path: string;
  readonly body?: string;
  readonly contentType?: string;
  /** The records whose traces the request continues. */
  readonly records?: readonly SinkRecord[];
}

export type SearchResponse<T> =
  | { readonly failure?: undefined; readonly body: T }
  | { readonly failure: Failure; readonly retryAfterMs: number | undefined };

type Tracing = Pick<SinkContext<SearchConfig>, "traceRequest">;

/** The error of each document can quote the document. */
const RESPONSE_BYTES_MAX = 128 << 20;
const NODE_PAUSE_MS = 30_000;

export class SearchClient {
  private readonly nodes: { readonly url: URL; failedMs: number }[];
  private nextNode = 0;

  private constructor(
    private readonly http: ConnectorHttp,
    private readonly config: SearchConfig,
    private readonly authorization: string | undefined,
    private readonly tracing: Tracing,
  ) {
    this.nodes = config["connection.url"].map((url) => ({
      url: new URL(url.replace(/\/*$/, "/")),
      failedMs: -Infinity,
    }));
  }

  static async open(context: Context<SearchConfig> & Tracing): Promise<SearchClient> {
    const { config, access, signal } = context;
    const authorization = authorizationOf(config);
    const tls = await tlsOf(context, TLS_PREFIX);
    const timeoutMs = config["read.timeout.ms"];
    const proxy = proxyOf(config, "proxy.");
    const http = new ConnectorHttp({ access, signal, timeoutMs, tls, proxy, responseBytesMax: RESPONSE_BYTES_MAX });
    return new SearchClient(http, config, authorization, context);
  }

  /** @throws RetriableError if no node responds */
  async send<T>(request: SearchRequest): Promise<SearchResponse<T>> {
    const response = await this.exchange(request);
    let body: unknown;
    try {
      body = JSON.parse(response.body.toString());
    } catch {
      // A proxy's error page has only its status.
    }
    if (response.status >= 300) {
      const failure = failureOf(response.status, (body as { error?: unknown } | null | undefined)?.error);
      return { failure, retryAfterMs: retryAfterMs(response) };
    }
    if (typeof body === "object" && body !== null) return { body: body as T };
    throw notSearch();
  }

  close(): void {
    this.http.close();
  }

  private async exchange({
    method,
    path,
    body,
    records,
    contentType = "application/json",
  }: SearchRequest): Promise<HttpResponse> {
    const isCompressed = body !== undefined && this.config["connection.compression"];
    const content = isCompressed ? await promisify(gzip)(body, { level: 1 }) : body;
    const headers = {
      ...(this.authorization && { authorization: this.authorization }),
      ...(body !== undefined && { "content-type": contentType }),
      ...(isCompressed && { "content-encoding": "gzip" }),
    };
    // Every request is harmless to repeat, so another node can take it at once.
    const nodes = this.nodesInOrder();
    for (const node of nodes) {
      const url = new URL(`./${path}`, node.url);
      const trace = records && this.tracing.traceRequest?.(records, { method, url });
      try {
        const response = await this.http.request({
          method,
          url,
          headers: { ...headers, ...trace?.headers },
          body: content,
        });
        trace?.end(response.status);
        return response;
      } catch (error) {
        trace?.end(undefined);
        node.failedMs = performance.now();
        if (node === nodes.at(-1) || errorKindOf(error) !== "retriable") throw error;
      }
    }
    throw new ConfigError("connection.url is empty.", { key: "connection.url" });
  }

  /** Round robin, with the nodes that have just failed at the end. */
  private nodesInOrder(): SearchClient["nodes"] {
    this.nextNode = (this.nextNode + 1) % this.nodes.length;
    const first = this.nextNode;
    const isPaused = ({ failedMs }: { failedMs: number }) => Number(performance.now() - failedMs < NODE_PAUSE_MS);
    return [...this.nodes.slice(first), ...this.nodes.slice(0, first)].sort((a, b) => isPaused(a) - isPaused(b));
  }
}

export function notSearch(): ConfigError {
  const message = "The server's response is not from Elasticsearch or OpenSearch. Check connection.url.";
  return new ConfigError(message, { key: "connection.url" });
}

/** Returns the error for a failure that is not the fault of a record. */
export function errorOf(
  what: string,
  response: { failure: Failure; retryAfterMs?: number | undefined },
  { isRetriable = false } = {},
): Error {
  const { failure, retryAfterMs } = response;
  const message = `${what} failed with ${describe(failure)}.`;
  if (isRetriable || verdictOf(failure) === "retry") return new RetriableError(message, { retryAfterMs });
  if (failure.status === 401) {
    const remedy = "Check connection.username and connection.password, or connection.api.key.";
    return new ConfigError(`${message} ${remedy}`, { key: "connection.username" });
  }
  return new ConfigError(failure.status === 403 ? `${message} Check the user's privileges.` : message);
}

function authorizationOf(config: SearchConfig): string | undefined {
  const { "connection.username": user, "connection.password": password, "connection.api.key": apiKey } = config;
  if (!user !== !password) {
    const key = user ? "connection.password" : "connection.username";
    throw new ConfigError("Set both connection.username and connection.password, or neither.", { key });
  }
  if (user && apiKey) {
    throw new ConfigError("Set either connection.username or connection.api.key.", { key: "connection.api.key" });
  }
  if (user) return basicAuthorization(user, password ?? "");
  return apiKey ? `ApiKey ${apiKey}` : undefined;
}
