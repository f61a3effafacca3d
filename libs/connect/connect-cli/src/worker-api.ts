import { CliError, CONNECT_WORKER, registryOptions, type Session } from "@moldau/admin-kit";
import { authorizationHeader, HttpClient, TransportError } from "@moldau/http-client";

/** Kafka's limit for a request. Validation connects to other systems, which can take longer than `--timeout`. */
const TIMEOUT_MS_MIN = 90_000;

export class ResponseError extends CliError {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

export const pathOf = (connector: string): string => `/connectors/${encodeURIComponent(connector)}`;

/** The REST API of a worker, Moldau's or Kafka's. */
export class WorkerApi {
  private constructor(
    private readonly url: string,
    private readonly http: HttpClient,
    private readonly options: { headers: Record<string, string>; stallMs: number },
  ) {}

  /** The credentials for the cluster are sent under the same conditions as to a schema registry. */
  static async of(session: Session, given: string | undefined): Promise<WorkerApi> {
    const { url, auth, tls } = await registryOptions(await session.target(), given, session.terminal, CONNECT_WORKER);
    const headers = { "content-type": "application/json", ...(await authorizationHeader(auth)) };
    const secure = typeof tls === "object" ? (await import("@moldau/client")).httpsOptions(tls) : undefined;
    const http = new HttpClient({ tls: secure, agent: { keepAlive: false }, responseBytesMax: Infinity });
    const stallMs = Math.max(session.settings().timeoutMs, TIMEOUT_MS_MIN);
    return new WorkerApi([url].flat()[0]!.replace(/\/$/, ""), http, { headers, stallMs });
  }

  /** For requests whose duration depends on the amount of data. The worker limits them itself. */
  withoutTimeout(): WorkerApi {
    return new WorkerApi(this.url, this.http, { ...this.options, stallMs: 0 });
  }

  async call<T>(method: string, path: string, body?: unknown): Promise<T> {
    const response = await this.send(method, path, body === undefined ? undefined : JSON.stringify(body));
    return (response === "" ? undefined : JSON.parse(response)) as T;
  }

  /** Sends and returns JSON as text, which keeps the digits of large numbers. */
  async send(method: string, path: string, body?: string): Promise<string> {
    const { origin } = new URL(this.url);
    const request = { ...this.options, method, url: new URL(this.url + path), body };
    const response = await this.http.send(request).catch((error: unknown) => {
      if (!(error instanceof TransportError)) throw error;
      throw new CliError(`cannot reach a Connect worker at ${origin} (${error.reason}); ${remedyOf(error, origin)}`);
    });
    const [status, content] = [response.status, response.body.toString()];
    if (status < 300) return content;
    const remedy =
      status === 401 ? "; put credentials and connect.url in the --command-config file or in a profile" : "";
    throw new ResponseError(status, (messageOf(content) ?? `${origin} responded with status ${status}`) + remedy);
  }
}

function remedyOf({ code = "" }: NodeJS.ErrnoException, origin: string): string {
  const file = "pass --command-config or --profile";
  if (/CERT|SIGNATURE/.test(code)) return `${file} with the CA that issued the worker's certificate for this host`;
  if (code === "ECONNRESET" && origin.startsWith("http:")) return `if it uses TLS, ${file}, and use https in its URL`;
  if (code === "ERR_PROXY_UNREACHABLE") return "correct HTTP_PROXY or HTTPS_PROXY, or add the host to NO_PROXY";
  return "start one with moldau up, or name it with --url";
}

function messageOf(body: string): string | undefined {
  try {
    return (JSON.parse(body) as { message?: string }).message?.replace(/\nYou can also find the above list.*$/, "");
  } catch {
    return undefined;
  }
}
