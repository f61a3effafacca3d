import { channel } from "node:diagnostics_channel";
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from "node:http";
import createRouter from "find-my-way";
import { denialAuditor } from "./audit";
import { HttpError } from "./http-error";
import type { ServiceTelemetry } from "./log";
import { type RequestTrace, traceRequest } from "./server-span";

const methods = ["GET", "POST", "PUT", "PATCH", "DELETE"] as const;
export type Method = (typeof methods)[number];
export type Handler = (request: IncomingMessage, response: ServerResponse) => void;

export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** The parts of the path that the route leaves open, decoded. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly trace?: RequestTrace;
}

export interface Route {
  readonly method: Method;
  /** `/topics/:topic`; `::` is a colon, a final `*` the rest of the path. */
  readonly path: string;
  /**
   * Returns or resolves to a value for 200 as JSON, a `Reply`, or undefined for 204. It may also write to `response`
   * itself.
   */
  handle(call: Exchange): unknown;
}

/** A response with an explicit status or headers. The body is sent unchanged. */
export class Reply {
  constructor(
    readonly status: number,
    readonly body?: string | Uint8Array,
    readonly headers: OutgoingHttpHeaders = {},
  ) {}

  static json(status: number, value: unknown, headers?: OutgoingHttpHeaders): Reply {
    return new Reply(status, JSON.stringify(value), headers);
  }
}

export interface CompletedRequest {
  /** Undefined if the request matched no route. */
  readonly route: Route | undefined;
  readonly status: number;
  readonly seconds: number;
}

export interface HandlerOptions {
  readonly routes: readonly Route[];
  readonly telemetry?: ServiceTelemetry;
  /** The content type of responses that set none. Default: `application/json`. */
  readonly contentType?: string;
  /** Runs before a route is chosen. It may throw, set headers, and change `request.url`. */
  before?(request: IncomingMessage, response: ServerResponse): void;
  /** Translates errors other than `HttpError`. Untranslated errors are logged, and become 500. */
  errorOf?(error: unknown): HttpError | undefined;
  /** The body of an error response. Default: `{ error_code, message }`. */
  errorBodyOf?(error: HttpError): unknown;
  onCompleted?(answered: CompletedRequest): void;
}

const JSON_TYPE = "application/json";

/**
 * A request handler for these routes. It returns 404 for unknown paths and 405 for other methods, and treats HEAD like
 * GET.
 */
export function createHandler(options: HandlerOptions): Handler {
  const { contentType = JSON_TYPE } = options;
  const { log, tracing } = options.telemetry ?? {};
  const find = finderOf(options.routes);
  // `npm run bench -- sweep` learns here which routes exist.
  channel("moldau.http.routes").publish(options.routes);
  const auditDenial = denialAuditor(log);
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const startMs = performance.now();
    let route: Route | undefined;
    let trace: RequestTrace | undefined;
    try {
      options.before?.(request, response);
      const url = request.url ?? "/";
      const end = url.includes("?") ? url.indexOf("?") : url.length;
      const found = find((request.method === "HEAD" ? "GET" : request.method) as Method, url.slice(0, end));
      route = found.route;
      trace = traceRequest(tracing, request, route.path);
      const query = new URLSearchParams(url.slice(end));
      const result = await route.handle({ request, response, params: found.params, query, trace });
      if (!response.headersSent) send(response, replyOf(result), contentType);
    } catch (error) {
      const translated = error instanceof HttpError ? error : (options.errorOf?.(error) ?? error);
      if (!(translated instanceof HttpError)) {
        const { method, headers } = request;
        const fields = { err: error, method, route: route?.path, traceparent: headers.traceparent };
        // Work for a caller that has disconnected ends with an error too.
        log?.(response.destroyed ? "debug" : "error", `a request failed: ${String(error)}`, fields);
      } else if (translated.status === 403) auditDenial(request);
      sendError(response, translated, contentType, options.errorBodyOf);
    }
    trace?.end(response.statusCode);
    options.onCompleted?.({ route, status: response.statusCode, seconds: (performance.now() - startMs) / 1000 });
  };
  return (request, response) => void serve(request, response);
}

/**
 * Sends an error response. A response that has already begun is aborted, so that it cannot be mistaken for a complete
 * one.
 */
export function sendError(
  response: ServerResponse,
  error: unknown,
  contentType = JSON_TYPE,
  bodyOf = ({ code, message }: HttpError): unknown => ({ error_code: code, message }),
): void {
  if (response.headersSent) return void response.destroy();
  const known =
    error instanceof HttpError ? error : new HttpError(500, (error as Error | undefined)?.message ?? String(error));
  send(response, Reply.json(known.status, bodyOf(known), known.headers), contentType);
}

function finderOf(
  routes: readonly Route[],
): (method: Method, path: string) => Pick<Exchange, "params"> & { route: Route } {
  // Node limits the length of the whole URL.
  const router = createRouter({ ignoreTrailingSlash: true, ignoreDuplicateSlashes: true, maxParamLength: Infinity });
  for (const route of routes) router.on(route.method, route.path, () => undefined, route);
  return (method, path) => {
    const found = router.find(method, path);
    if (found !== null) return { route: found.store as Route, params: found.params as Exchange["params"] };
    try {
      decodeURIComponent(path);
    } catch {
      throw new HttpError(400, "the path is not encoded properly; write % as %25");
    }
    const allowed = methods.filter((other) => router.find(other, path) !== null);
    if (allowed.length === 0) throw new HttpError(404, "HTTP 404 Not Found");
    throw new HttpError(405, "HTTP 405 Method Not Allowed", { allow: allowed.join(", ") });
  };
}

function replyOf(result: unknown): Reply {
  if (result instanceof Reply) return result;
  return result === undefined ? new Reply(204) : Reply.json(200, result);
}

function send(response: ServerResponse, { status, body, headers }: Reply, contentType: string): void {
  response.statusCode = status;
  if (body !== undefined && !response.hasHeader("content-type")) response.setHeader("content-type", contentType);
  response.setHeader("x-content-type-options", "nosniff");
  for (const [name, value] of Object.entries(headers)) if (value !== undefined) response.setHeader(name, value);
  response.end(body);
}
