import { httpsOptions, type TlsOptions } from "@moldau/client";
import { HttpClient, TransportError } from "@moldau/http-client";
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

/** Connect has rejected a request. */
export class ConnectError extends HttpError {
  constructor(
    readonly connectStatus: number,
    message: string,
  ) {
    const isDenial = connectStatus === 401 || connectStatus === 403;
    super(isDenial ? 40301 : connectStatus >= 500 || connectStatus === 409 ? 503 : 40001, message);
  }
}

/** Validation can connect to a database. */
export const CONNECT_TIMEOUT_MS = 60_000;

/** Connect's REST API. The server has no credentials for it: each request has those of the statement's caller. */
export class ConnectClient {
  private readonly http: HttpClient;

  constructor(private readonly options: ConnectOptions | undefined) {
    this.http = new HttpClient({ tls: typeof options?.tls === "object" ? httpsOptions(options.tls) : undefined });
  }

  async send<Body>(
    { method = "GET", path, body }: ConnectRequest,
    { authorization, signal }: { authorization: string | undefined; signal: AbortSignal },
  ): Promise<Body> {
    if (this.options === undefined) {
      const remedy = "Set ksql.connect.url in the server's configuration, or start moldau up without --no-connect.";
      throw new HttpError(40001, `This SQL server has no Connect cluster. ${remedy}`);
    }
    const { timeoutMs = CONNECT_TIMEOUT_MS } = this.options;
    const url = new URL(this.options.url);
    const headers = {
      accept: "application/json",
      "content-type": "application/json",
      ...(authorization && { authorization }),
    };
    const request = { method, url, path: url.pathname.replace(/\/$/, "") + path, headers, timeoutMs, signal };
    const response = await this.http
      .send({ ...request, body: body && JSON.stringify(body) })
      .catch((error: unknown) => {
        if (!(error instanceof TransportError)) throw error;
        throw new HttpError(503, `Connect cannot be reached at ${url.origin}: ${error.reason}.`);
      });
    const { status } = response;
    const json = parsed(response.body.toString());
    if (status < 300 && (json !== undefined || status === 204)) return json as Body;
    const { message } = (json ?? {}) as { message?: unknown };
    if (typeof message === "string") throw new ConnectError(status, message);
    throw new HttpError(
      503,
      `${url.origin} responded with status ${status}, and not as Connect; check ksql.connect.url.`,
    );
  }

  close(): void {
    this.http.close();
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
