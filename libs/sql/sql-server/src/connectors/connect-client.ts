import { httpsOptions, type TlsOptions } from "@moldau/client";
import { ServiceApi, type ServiceFailure } from "@moldau/http-client";
import { HttpError } from "@moldau/services-kit";

export interface ConnectOptions {
  readonly url: string;
  readonly tls?: boolean | TlsOptions | undefined;
  /** Default: 60,000. */
  readonly timeoutMs?: number | undefined;
}

export interface ConnectRequest {
  readonly method?: "GET" | "POST" | "DELETE";
  readonly path: string;
  readonly body?: object;
}

/**
 * Connect has rejected a request. It becomes ksqlDB's error 40301 (forbidden), 40001 (bad statement), or 503 if a retry may
 * succeed.
 */
export class ConnectError extends HttpError {
  constructor(
    readonly connectStatus: number,
    message: string,
  ) {
    const isDenial = connectStatus === 401 || connectStatus === 403;
    const failureCode = connectStatus >= 500 || connectStatus === 409 ? 503 : 40001;
    super(isDenial ? 40301 : failureCode, message);
  }
}

/** The timeout is long, because Connect may connect to a database to validate a connector. */
export const CONNECT_TIMEOUT_MS = 60_000;

/** Connect's REST API. The server has no credentials for it: each request has those of the statement's caller. */
export class ConnectClient {
  private readonly api: ServiceApi | undefined;

  constructor(options: ConnectOptions | undefined) {
    const tls = typeof options?.tls === "object" ? httpsOptions(options.tls) : undefined;
    this.api =
      options && new ServiceApi({ url: options.url, timeoutMs: options.timeoutMs ?? CONNECT_TIMEOUT_MS, tls, explain });
  }

  async send<Body>(
    { method = "GET", path, body }: ConnectRequest,
    { authorization, signal }: { authorization: string | undefined; signal: AbortSignal },
  ): Promise<Body> {
    if (this.api === undefined) {
      const remedy = "Set ksql.connect.url in the server's configuration, or start moldau up without --no-connect.";
      throw new HttpError(40001, `This SQL server has no Connect cluster. ${remedy}`);
    }
    return this.api.json({ method, path, body, signal, headers: authorization ? { authorization } : {} });
  }

  close(): void {
    this.api?.close();
  }
}

function explain({ origin, status, cause, message }: ServiceFailure): HttpError {
  if (cause) return new HttpError(503, `Connect cannot be reached at ${origin}: ${cause.reason}.`);
  if (message !== undefined) return new ConnectError(status, message);
  return new HttpError(503, `${origin} responded with status ${status}, and not as Connect; check ksql.connect.url.`);
}
