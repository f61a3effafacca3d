// One operation of WebHDFS, with redirects to DataNodes and failover between NameNodes.
// Source: Apache Hadoop, "WebHDFS REST API".
import { ConfigError, errorKindOf, RetriableError } from "@moldau/connect";
import type { ConnectorHttp, HttpResponse } from "@moldau/connectors-kit";

export interface Operation {
  readonly method: "GET" | "PUT" | "DELETE";
  readonly op: string;
  /** The absolute path in HDFS. */
  readonly path: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The Java exceptions that the caller handles. */
  readonly expected?: readonly string[];
}

export interface Outcome {
  readonly body: Buffer;
  /** One of the expected exceptions. */
  readonly exception?: string;
}

/**
 * HDFS reports most conditions with status 403, including temporary ones such as safe mode or a full disk. Only these
 * exceptions are permanent.
 */
const PERMANENT = [
  "AccessControlException",
  "AuthorizationException",
  "SecurityException",
  "InvalidToken",
  "IllegalArgumentException",
  "InvalidPathException",
  "ParentNotDirectoryException",
  "PathComponentTooLongException",
  "UnsupportedOperationException",
];
const MESSAGE_LENGTH_MAX = 300;

export class WebHdfsClient {
  /** The index of the NameNode that has responded last. */
  private active = 0;

  constructor(
    private readonly http: ConnectorHttp,
    private readonly origins: readonly string[],
    /** The query parameters that authenticate a request. */
    private readonly identity: Readonly<Record<string, string>>,
  ) {}

  /** @throws RetriableError, ConfigError */
  async call(operation: Operation): Promise<Outcome> {
    const response = await this.followRedirect(operation, await this.callNameNode(operation));
    if (response.status < 300) return { body: response.body };
    const { exception, message } = exceptionOf(response);
    if (operation.expected?.includes(exception)) return { body: response.body, exception };

    const what = `${operation.op} ${operation.path} at ${this.origins[this.active]} failed with ${response.status}`;
    if (response.status === 401) {
      throw new ConfigError(`${what}. Set hdfs.user, or hdfs.delegation.token if the cluster uses Kerberos.`);
    }
    if (exception === "" && response.status < 500) {
      throw new ConfigError(`${what}. Check that hdfs.url is a WebHDFS server.`, { key: "hdfs.url" });
    }
    if (exception === "") throw new RetriableError(`${what}. The server's log has the cause.`);
    const { delegation } = this.identity;
    const text = `${what} ${exception}: ${delegation ? message.replaceAll(delegation, "[hidden]") : message}`;
    throw new (PERMANENT.includes(exception) ? ConfigError : RetriableError)(
      text.slice(0, what.length + MESSAGE_LENGTH_MAX),
    );
  }

  close(): void {
    this.http.close();
  }

  private async callNameNode({ method, op, path, parameters }: Operation): Promise<HttpResponse> {
    const query = new URLSearchParams({ op, ...parameters, ...this.identity }).toString();
    const target = `/webhdfs/v1${path.split("/").map(encodeURIComponent).join("/")}?${query}`;
    const first = this.active;
    for (let attempt = 0; ; attempt++) {
      const index = (first + attempt) % this.origins.length;
      const isLast = attempt === this.origins.length - 1;
      try {
        const response = await this.http.request({ method, url: new URL(this.origins[index] + target) });
        if (!isLast && response.status >= 400 && exceptionOf(response).exception === "StandbyException") continue;
        this.active = index;
        return response;
      } catch (error) {
        if (isLast || errorKindOf(error) !== "retriable") throw error;
      }
    }
  }

  private async followRedirect({ method, op, body }: Operation, response: HttpResponse): Promise<HttpResponse> {
    const { location = "" } = response.headers;
    if (response.status !== 307 || !URL.canParse(location)) {
      if (!body || response.status >= 300) return response;
      throw new ConfigError(`The server accepted ${op} without the data. Check that hdfs.url is a WebHDFS server.`);
    }
    const url = new URL(location);
    if (url.protocol !== "https:" && !(url.protocol === "http:" && this.origins[0]!.startsWith("http:"))) {
      throw new ConfigError(`The NameNode redirects to ${url.origin}, which has no TLS. Check dfs.http.policy.`);
    }
    return this.http.request({ method, url, body, headers: body && { "content-type": "application/octet-stream" } });
  }
}

function exceptionOf({ body }: HttpResponse): { exception: string; message: string } {
  try {
    const { exception, message } = (JSON.parse(body.toString()) as { RemoteException: Record<string, unknown> })
      .RemoteException;
    return { exception: String(exception), message: String(message).split("\n")[0]! };
  } catch {
    return { exception: "", message: "" };
  }
}
