import type { IncomingMessage } from "node:http";
import { type ClientOptions, httpsOptions } from "@moldau/client";
import { ServiceApi, type ServiceFailure, type TransportError } from "@moldau/http-client";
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
  private opened: ServiceApi | undefined;

  constructor(private readonly options: ServiceOptions) {}

  /** Resolves with undefined for an empty response. */
  json<T>(path: string, { signal = AbortSignal.timeout(TIMEOUT_MS), ...request }: ServiceRequest = {}): Promise<T> {
    return this.attempt(signal, (api) => api.json<T>(this.complete(path, { ...request, signal })));
  }

  /** Resolves when a successful response begins. */
  open(path: string, request: ServiceRequest & { signal: AbortSignal }): Promise<IncomingMessage> {
    return this.attempt(request.signal, async (api) => {
      const response = await api.open(this.complete(path, request));
      if (response.statusCode! < 300) return response;
      throw api.errorOf(response.statusCode!, await this.textOf(response, request.signal));
    });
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

  private async attempt<T>(signal: AbortSignal, work: (api: ServiceApi) => Promise<T>): Promise<T> {
    const { title, key, url, tls } = this.options;
    if (url === "") throw new HttpError(404, `this console has no ${title}: set ${key}`);
    try {
      this.opened ??= new ServiceApi({
        url,
        tls: typeof tls === "object" ? httpsOptions(tls) : undefined,
        agent: { keepAlive: false },
        responseBytesMax: RESPONSE_BYTES_MAX,
        explain: (failure) => failure.cause ?? rejectionOf(this.options, failure),
      });
      return await work(this.opened);
    } catch (error) {
      throw error instanceof HttpError ? error : this.failureOf(error as Error, signal);
    }
  }

  private complete(path: string, request: ServiceRequest) {
    const { body, method = body === undefined ? "GET" : "POST", accept = "application/json", signal } = request;
    const { authorization } = this.options;
    return {
      method,
      path,
      body,
      signal,
      headers: { ...request.headers, accept, ...(authorization && { authorization }) },
    };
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

function rejectionOf({ title, key }: ServiceOptions, { status, message, body }: ServiceFailure): HttpError {
  if (status < 300) return new HttpError(502, `the response of the ${title} is not JSON; check ${key}`);
  // On 401, the browser has its session verified, and shows the login if the password has changed.
  if (status === 401) return new HttpError(401, `the ${title} has rejected the credentials of this console's user`);
  if (status < 400 || message === undefined)
    return new HttpError(502, `the ${title} responded with status ${status}; check ${key}`);
  return new ServiceError(status, message, body!);
}
