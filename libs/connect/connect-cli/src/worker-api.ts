import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import { CliError, registryOptions, type HttpService, type Session } from "@moldau/admin-kit";

const service: HttpService = {
  name: "worker",
  prefix: "connect.",
  variable: "MOLDAU_CONNECT",
  defaultUrl: "http://127.0.0.1:8083",
};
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
    private readonly options: RequestOptions,
  ) {}

  /** The credentials for the cluster are sent under the same conditions as to a schema registry. */
  static async of(session: Session, given: string | undefined): Promise<WorkerApi> {
    const { url, auth, tls } = await registryOptions(await session.target(), given, session.terminal, service);
    const headers: Record<string, string> = { "content-type": "application/json" };
    if (auth && "token" in auth) headers.authorization = `Bearer ${await auth.token()}`;
    else if (auth && "header" in auth) headers.authorization = auth.header;
    else if (auth)
      headers.authorization = `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString("base64")}`;
    const secure = typeof tls === "object" ? await (await import("@moldau/client")).httpsOptions(tls)() : {};
    const timeout = Math.max(session.settings().timeoutMs, TIMEOUT_MS_MIN);
    return new WorkerApi([url].flat()[0]!.replace(/\/$/, ""), { ...secure, headers, timeout, agent: false });
  }

  /** For requests whose duration depends on the amount of data. The worker limits them itself. */
  withoutTimeout(): WorkerApi {
    return new WorkerApi(this.url, { ...this.options, timeout: 0 });
  }

  async call<T>(method: string, path: string, body?: unknown): Promise<T> {
    const response = await this.send(method, path, body === undefined ? undefined : JSON.stringify(body));
    return (response === "" ? undefined : JSON.parse(response)) as T;
  }

  /** Sends and returns JSON as text, which keeps the digits of large numbers. */
  async send(method: string, path: string, body?: string): Promise<string> {
    const { origin } = new URL(this.url);
    // Loaded only here, so that other commands start fast.
    const transport = await (origin.startsWith("https:") ? import("node:https") : import("node:http"));
    const request = transport.request(this.url + path, { ...this.options, method });
    request.on("timeout", () => request.destroy(new Error("no response")));
    request.setHeader("content-length", Buffer.byteLength(body ?? ""));
    const [response] = (await once(request.end(body), "response").catch((error: Error) => {
      throw new CliError(`cannot reach a Connect worker at ${origin} (${error.message}); ${remedyOf(error, origin)}`);
    })) as [IncomingMessage];
    const [status, content] = [response.statusCode!, await text(response)];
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
  return "start one with moldau up, or name it with --url";
}

function messageOf(body: string): string | undefined {
  try {
    return (JSON.parse(body) as { message?: string }).message?.replace(/\nYou can also find the above list.*$/, "");
  } catch {
    return undefined;
  }
}
