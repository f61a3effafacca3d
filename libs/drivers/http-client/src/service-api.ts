import type { IncomingMessage } from "node:http";
import { HttpClient, type HttpRequest, type HttpSettings, TransportError } from "./http-client";

/** Why a request has no result. With a `status` below 300, the response was not JSON. */
export interface ServiceFailure {
  readonly origin: string;
  /** 0 if no response arrived. There is a `cause` then. */
  readonly status: number;
  readonly cause?: TransportError;
  /** The service's own explanation, and the response that contains it. */
  readonly message?: string;
  readonly body?: object;
}

export interface ServiceApiOptions extends HttpSettings {
  /** It may have a path, as behind a reverse proxy. */
  readonly url: string;
  /** Each caller has its own errors and remedies. */
  readonly explain: (failure: ServiceFailure) => Error;
}

export interface ServiceRequest extends Pick<HttpRequest, "headers" | "signal" | "stallMs"> {
  readonly method: string;
  readonly path: string;
  /** A string is sent as it is, which keeps the digits of large numbers. */
  readonly body?: unknown;
}

export const connectorPath = (name: string): string => `/connectors/${encodeURIComponent(name)}`;
export const pluginPath = (className: string): string => `/connector-plugins/${encodeURIComponent(className)}`;

/** The REST API of a Connect worker or a SQL server. Both return an error as JSON with a `message`. */
export class ServiceApi {
  private readonly http: HttpClient;
  private readonly url: URL;

  constructor(private readonly options: ServiceApiOptions) {
    this.http = new HttpClient(options);
    this.url = new URL(options.url);
  }

  /** Resolves with undefined for an empty response. */
  async json<T>(request: ServiceRequest): Promise<T> {
    const text = await this.text(request);
    const value = parsed(text);
    if (value === undefined && text !== "") throw this.errorOf(200, text);
    return value as T;
  }

  async text(request: ServiceRequest): Promise<string> {
    const { status, body } = await this.http.send(this.complete(request)).catch(this.unreachable);
    if (status >= 300) throw this.errorOf(status, body.toString());
    return body.toString();
  }

  /** Resolves when a response of any status begins. */
  open(request: ServiceRequest): Promise<IncomingMessage> {
    return this.http.open(this.complete(request)).catch(this.unreachable);
  }

  errorOf(status: number, text: string): Error {
    const body = Object(parsed(text)) as { message?: unknown };
    const explanation = typeof body.message === "string" && { message: body.message, body };
    return this.options.explain({ origin: this.url.origin, status, ...explanation });
  }

  close(): void {
    this.http.close();
  }

  private complete({ path, body, headers, ...request }: ServiceRequest) {
    return {
      ...request,
      url: this.url,
      path: this.url.pathname.replace(/\/$/, "") + path,
      headers: { accept: "application/json", "content-type": "application/json", ...headers },
      body: typeof body === "string" ? body : JSON.stringify(body),
    };
  }

  private readonly unreachable = (cause: unknown): never => {
    throw cause instanceof TransportError ? this.options.explain({ origin: this.url.origin, status: 0, cause }) : cause;
  };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
