import type { IncomingMessage } from "node:http";
import { type ClientOptions, httpsOptions } from "@moldau/client";
import { HttpClient, type TransportError } from "@moldau/http-client";
import { HttpError, type Method } from "@moldau/services-kit";

const TIMEOUT_MS = 20_000;
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;

interface ServiceOptions {
  title: string;
  /** The configuration key of `url`. */
  key: string;
  /** Empty if the console has no such service. */
  url: string;
  authorization: string | undefined;
  tls: ClientOptions["tls"];
}

interface ServiceRequest {
  method?: Method;
  body?: object;
  accept?: string;
  headers?: Record<string, string>;
  signal?: AbortSignal;
}

/** A service has rejected a request. `body` is its response. */
export class ServiceError extends HttpError {
  constructor(
    status: number,
    message: string,
    readonly body: object,
  ) {
    super(status, message);
  }
}

/**
 * Sends requests to the SQL server or the Connect worker with one user's credentials. Each request has its own
 * connection, so there is nothing to close. Every failure is an `HttpError`.
 */
export class ServiceClient {
  private readonly http: HttpClient;

  constructor(private readonly options: ServiceOptions) {
    const tls = typeof options.tls === "object" ? httpsOptions(options.tls) : undefined;
    this.http = new HttpClient({ tls, agent: { keepAlive: false } });
  }

  /** Resolves with undefined for an empty response. */
  async json<T>(
    path: string,
    { signal = AbortSignal.timeout(TIMEOUT_MS), ...request }: ServiceRequest = {},
  ): Promise<T> {
    const text = await this.textOf(await this.open(path, { ...request, signal }), signal);
    try {
      return (text === "" ? undefined : JSON.parse(text)) as T;
    } catch {
      throw new HttpError(502, `the response of the ${this.options.title} is not JSON; check ${this.options.key}`);
    }
  }

  /** Resolves when a successful response begins. Redirects are not followed, because the request has credentials. */
  async open(path: string, request: ServiceRequest & { signal: AbortSignal }): Promise<IncomingMessage> {
    const { title, key, url } = this.options;
    if (url === "") throw new HttpError(404, `this console has no ${title}: set ${key}`);
    const response = await this.send(path, request).catch((error: Error) => {
      throw this.failureOf(error, request.signal);
    });
    const status = response.statusCode!;
    if (status < 300) return response;
    const body = objectOf(await this.textOf(response, request.signal));
    // The browser would take 401 for the end of its own session.
    if (status === 401) throw new HttpError(403, `the ${title} has rejected the credentials of this console's user`);
    if (status < 400 || typeof body.message !== "string")
      throw new HttpError(502, `the ${title} responded with status ${status}; check ${key}`);
    throw new ServiceError(status, body.message, body);
  }

  /** The complete lines of each chunk. */
  async *linesOf(response: IncomingMessage, signal: AbortSignal): AsyncGenerator<string[]> {
    let rest = "";
    for await (const chunk of this.chunksOf(response, signal)) {
      const lines = chunk.split("\n");
      lines[0] = rest + lines[0];
      rest = this.bounded(lines.pop()!);
      yield lines.filter((line) => line !== "");
    }
    if (rest !== "") yield [rest];
  }

  private async send(path: string, request: ServiceRequest): Promise<IncomingMessage> {
    const { body, method = body === undefined ? "GET" : "POST", accept = "application/json", signal } = request;
    const { authorization } = this.options;
    const { origin, pathname } = new URL(this.options.url);
    return this.http.open({
      url: new URL(origin),
      method,
      path: pathname.replace(/\/$/, "") + path,
      headers: {
        ...request.headers,
        accept,
        "content-type": "application/json",
        ...(authorization && { authorization }),
      },
      body: body && JSON.stringify(body),
      signal,
    });
  }

  private async textOf(response: IncomingMessage, signal: AbortSignal): Promise<string> {
    let text = "";
    for await (const chunk of this.chunksOf(response, signal)) text = this.bounded(text + chunk);
    return text;
  }

  private async *chunksOf(response: IncomingMessage, signal: AbortSignal): AsyncGenerator<string> {
    try {
      yield* response.setEncoding("utf8") as AsyncIterable<string>;
    } catch (error) {
      throw this.failureOf(error as Error, signal);
    }
  }

  private bounded(text: string): string {
    if (text.length <= RESPONSE_BYTES_MAX) return text;
    throw new HttpError(502, `the ${this.options.title} has sent more than ${RESPONSE_BYTES_MAX} bytes at once`);
  }

  private failureOf(
    { code, message, reason = message }: Error & Partial<Pick<TransportError, "code" | "reason">>,
    signal: AbortSignal,
  ): HttpError {
    const { title, key } = this.options;
    if (signal.aborted) return new HttpError(504, `the ${title} has not responded in time`);
    if (code === "ECONNRESET") return new HttpError(502, `the connection to the ${title} was lost`);
    return new HttpError(502, `cannot reach the ${title} (${reason}); check ${key}`);
  }
}

function objectOf(text: string): { message?: unknown } {
  try {
    return Object(JSON.parse(text)) as object;
  } catch {
    return {};
  }
}
