// Serves lookups by key over HTTP, and forwards those for other instances.
import type { IncomingMessage, ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import type { SecureContextOptions } from "node:tls";
import { timerMs } from "@moldau/base";
import { HttpClient, type TransportError } from "@moldau/http-client";
import { isForeignHost } from "@moldau/net";
import type { StoreView, TimeRange } from "@moldau/topology";
import { asError, StreamsRuntimeError } from "../errors";
import type { HostedTopology } from "../runtime/hosted-topology";
import { readQueryHandlerOptions } from "../settings";
import { findStore, type KeyQueryMetadata, localViews, locateKey } from "./local-stores";

export interface QueryHandlerOptions {
  /** The stores that may be queried. Default: all. */
  stores?: readonly string[] | undefined;
  /** A request for which this returns false gets status 401. The owning instance checks a forwarded request again. */
  authenticate?: ((request: IncomingMessage) => boolean | Promise<boolean>) | undefined;
  /** The headers that are forwarded with a request. Default: `authorization`, `cookie` and `traceparent`. */
  forwardedHeaders?: readonly string[] | undefined;
  /** The CA and the client certificate for requests to other instances. */
  tls?: SecureContextOptions | undefined;
  /** Turns the last part of the path into a key. Default: the text itself, or with `?keyFormat=json` the value of that JSON. */
  parseKey?: ((text: string, store: string) => unknown) | undefined;
  /** The time limit of a forwarded request. Default: 5,000. */
  timeoutMs?: number | undefined;
}

export type QueryHandler = (request: IncomingMessage, response: ServerResponse) => void;

/** A request is forwarded at most once, also while two instances disagree about the owner. */
const FORWARDED = "x-moldau-forwarded";
const ENTRIES_MAX = 10_000;

class HttpError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

export function createQueryHandler(
  topology: HostedTopology,
  ownHost: string | undefined,
  given: QueryHandlerOptions,
): QueryHandler {
  const options = readQueryHandlerOptions(given);
  const http = new HttpClient({ isDirect: true, tls: () => options.tls });
  const hostRule = { names: ownHost === undefined ? [] : [new URL(ownHost).hostname] };
  for (const store of options.stores ?? []) findStore(topology, store);
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    if (options.authenticate !== undefined && (await options.authenticate(request)) !== true) {
      throw new HttpError(401, "The request is not authenticated.");
    }
    // Without authentication, a web page could read the stores through DNS rebinding.
    if (options.authenticate === undefined && isForeignHost(request, hostRule)) {
      throw new HttpError(
        403,
        "The Host header is not allowed. If a proxy uses this name, set the option authenticate.",
      );
    }
    if (request.method !== "GET") throw new HttpError(405, "Only GET is supported.");
    const { store, key, parameters, path } = asRequestError(() => parse(request.url ?? "", options));
    if (options.stores?.includes(store) === false) throw new HttpError(404, `There is no store named ${store}.`);
    const place = asRequestError(() => locateKey(topology, store, key));
    if (place.isLocal) {
      const [view] = localViews(topology, store, { partition: place.partition });
      return reply(response, 200, lookUp(view!, key, parameters));
    }
    const url = new URL(ownerOf(place, request, ownHost));
    // The path is not parsed as a URL, which would resolve the keys "." and "..".
    await forward(request, response, { http, url, path: `${url.pathname.replace(/\/$/, "")}/${path}` }, options);
  };
  return (request, response) => {
    serve(request, response).catch((thrown: unknown) => {
      const status = statusOf(thrown);
      if (status === 500) topology.warn("LISTENER", `A query has failed: ${asError(thrown).message}`);
      if (response.headersSent) response.destroy();
      else reply(response, status, { error: status === 500 ? "The query has failed." : asError(thrown).message });
    });
  };
}

/** Only the last two parts of the path count, so the handler works under any prefix. */
function parse(url: string, { parseKey }: QueryHandlerOptions) {
  const [pathname = "", ...query] = url.split("?");
  const parameters = new URLSearchParams(query.join("?"));
  const parts = pathname.split("/").slice(-2);
  const [store, text] = parts.map(decodeURIComponent);
  if (!store || text === undefined) throw new HttpError(404, "The path must end with /STORE/KEY.");
  const isJson = parameters.get("keyFormat") === "json";
  const parseByFormat = (): unknown => (isJson ? JSON.parse(text) : text);
  const key: unknown = parseKey === undefined ? parseByFormat() : parseKey(text, store);
  if (key === null || key === undefined) throw new HttpError(400, "The key must not be null.");
  return { store, key, parameters, path: `${encodeURIComponent(store)}/${encodeURIComponent(text)}?${parameters}` };
}

function lookUp(view: StoreView, key: unknown, parameters: URLSearchParams): object {
  const time = (name: string): number | undefined => {
    const text = parameters.get(name);
    if (text !== null && !/^\d{1,15}$/.test(text)) throw new HttpError(400, `${name} must be a time in milliseconds.`);
    return text === null ? undefined : Number(text);
  };
  if (view.kind === "keyValue" || view.kind === "versioned") {
    const found = view.kind === "keyValue" ? view.getTimestamped(key) : view.get(key, time("asOfMs"));
    if (found === null) throw new HttpError(404, "The store has no value for this key.");
    return { key, ...found };
  }
  const range: TimeRange = { fromMs: time("fromMs"), toMs: time("toMs") };
  const entries: object[] = [];
  for (const entry of view.kind === "window" ? view.fetch(key, range) : view.findSessions(key, range)) {
    entries.push(entry);
    if (entries.length > ENTRIES_MAX) {
      throw new HttpError(400, `The key has more than ${ENTRIES_MAX} windows. Narrow the range with fromMs and toMs.`);
    }
  }
  return entries;
}

function ownerOf(
  { activeHost, partition }: KeyQueryMetadata,
  request: IncomingMessage,
  ownHost: string | undefined,
): string {
  if (activeHost === undefined || activeHost === ownHost || request.headers[FORWARDED] !== undefined) {
    throw new HttpError(503, `Partition ${partition} is moving, or its instance has no applicationServer of its own.`);
  }
  if (ownHost?.startsWith("https:") && !activeHost.startsWith("https:")) {
    throw new HttpError(502, `The request is not forwarded, because ${activeHost} does not use TLS.`);
  }
  return activeHost;
}

async function forward(
  request: IncomingMessage,
  response: ServerResponse,
  { http, url, path }: { http: HttpClient; url: URL; path: string },
  { timeoutMs = 5000, forwardedHeaders = ["authorization", "cookie", "traceparent"] }: QueryHandlerOptions,
): Promise<void> {
  const headers: Record<string, string | string[]> = { [FORWARDED]: "1" };
  for (const name of forwardedHeaders) {
    const value = request.headers[name.toLowerCase()];
    if (value !== undefined) headers[name] = value;
  }
  const signal = AbortSignal.timeout(timerMs(timeoutMs));
  const upstream = await http
    .open({ method: "GET", url, path, headers, signal })
    .catch(({ message, reason = message }: TransportError) => {
      throw new HttpError(502, `The instance at ${url.origin} did not respond: ${reason}`);
    });
  writeHead(response, upstream.statusCode!);
  await pipeline(upstream, response).catch(() => response.destroy());
}

/** What a key's parser or serde throws is a mistake of the caller. */
function asRequestError<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw statusOf(error) === 500 ? new HttpError(400, `The key is not valid: ${asError(error).message}`) : error;
  }
}

function statusOf(error: unknown): number {
  if (error instanceof HttpError) return error.status;
  if (!(error instanceof StreamsRuntimeError)) return 500;
  return error.code === "UNKNOWN_STORE" ? 404 : 503;
}

function reply(response: ServerResponse, status: number, body: object): void {
  const text = JSON.stringify(body, toJson);
  writeHead(response, status).end(text);
}

function writeHead(response: ServerResponse, status: number): ServerResponse {
  return response.writeHead(status, {
    "content-type": "application/json",
    ...(status === 503 && { "retry-after": "1" }),
  });
}

/** Big integers become strings, and bytes Base64. */
function toJson(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const original = this[name];
  if (original instanceof Uint8Array) return Buffer.from(original).toString("base64");
  return typeof value === "bigint" ? String(value) : value;
}
