import { CliError, CONNECT_WORKER, registryOptions, type Session } from "@moldau/admin-kit";
import { authorizationHeader, ServiceApi, type ServiceFailure } from "@moldau/http-client";

/** Kafka's limit for a request. Validation connects to other systems, which can take longer than `--timeout`. */
const TIMEOUT_MS_MIN = 90_000;

export const URL_HELP =
  "address of a worker; env MOLDAU_CONNECT, else the profile's connect.url, else http://127.0.0.1:8083";

export class ResponseError extends CliError {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** The REST API of a worker, Moldau's or Kafka's. */
export class WorkerApi {
  private constructor(
    private readonly api: ServiceApi,
    private readonly options: { headers: Record<string, string>; stallMs: number },
  ) {}

  /**
   * Creates the client of a worker. The credentials for the cluster are sent under the same conditions as to a schema
   * registry.
   */
  static async of(session: Session, given: string | undefined): Promise<WorkerApi> {
    const { url, auth, tls } = await registryOptions(await session.target(), given, session.terminal, CONNECT_WORKER);
    const headers = await authorizationHeader(auth);
    const secure = typeof tls === "object" ? (await import("@moldau/client")).httpsOptions(tls) : undefined;
    const api = new ServiceApi({
      url: [url].flat()[0]!,
      explain,
      tls: secure,
      agent: { keepAlive: false },
      responseBytesMax: Infinity,
    });
    const stallMs = Math.max(session.settings().timeoutMs, TIMEOUT_MS_MIN);
    return new WorkerApi(api, { headers, stallMs });
  }

  /** Returns an API without a timeout, for requests whose duration depends on the amount of data. The worker limits them itself. */
  withoutTimeout(): WorkerApi {
    return this.withTimeout(0);
  }

  withTimeout(stallMs: number): WorkerApi {
    return new WorkerApi(this.api, { ...this.options, stallMs });
  }

  call<T>(method: string, path: string, body?: unknown): Promise<T> {
    return this.api.json({ ...this.options, method, path, body });
  }

  /** Sends and returns JSON as text, which keeps the digits of large numbers. */
  send(method: string, path: string, body?: string): Promise<string> {
    return this.api.text({ ...this.options, method, path, body });
  }
}

function explain({
  origin,
  status,
  cause,
  message = `${origin} responded with status ${status}`,
}: ServiceFailure): Error {
  if (cause)
    return new CliError(`cannot reach a Connect worker at ${origin} (${cause.reason}); ${remedyOf(cause, origin)}`);
  if (status < 300) return new CliError(`${message} and no JSON; check that it is a Connect worker`);
  const remedy = status === 401 ? "; put credentials and connect.url in the --command-config file or in a profile" : "";
  return new ResponseError(status, message.replace(/\nYou can also find the above list.*$/, "") + remedy);
}

function remedyOf({ code = "" }: NodeJS.ErrnoException, origin: string): string {
  const file = "pass --command-config or --profile";
  if (/CERT|SIGNATURE/.test(code)) return `${file} with the CA that issued the worker's certificate for this host`;
  if (code === "ECONNRESET" && origin.startsWith("http:")) return `if it uses TLS, ${file}, and use https in its URL`;
  if (code === "ERR_PROXY_UNREACHABLE") return "correct HTTP_PROXY or HTTPS_PROXY, or add the host to NO_PROXY";
  return "start one with moldau up, or name it with --url";
}
