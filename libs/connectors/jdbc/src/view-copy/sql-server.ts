/**
 * The HTTP client of Moldau's SQL server, for the sink that copies views to PostgreSQL. A *commit* is a set of offsets at
 * which the topics of all views are consistent with each other. The server returns the latest commit, and the changed rows in
 * a range of offsets. After an outage, the client tries the next URL.
 */
import { ConfigError, RetriableError } from "@moldau/connect";
import { basicAuthorization, ConnectorHttp, tlsOf } from "@moldau/connectors-kit";
import { VIEW_CHANGES_PATH, VIEW_COMMIT_PATH } from "@moldau/extensions";
import type { ViewChanges, ViewCommit, ViewCommitRequest, ViewRange } from "@moldau/extensions";
import type { ViewCopyContext } from "./config";

const TIMEOUT_MS = 30_000;
const RESPONSE_BYTES_MAX = 256 << 20;

/** Methods throw a RetriableError during an outage, and otherwise a ConfigError. */
export class SqlServer {
  static async of(context: ViewCopyContext): Promise<SqlServer> {
    const { access, signal, config } = context;
    const tls = await tlsOf(context, "sql.server.");
    const limits = { timeoutMs: TIMEOUT_MS, responseBytesMax: RESPONSE_BYTES_MAX };
    return new SqlServer(new ConnectorHttp({ access, signal, tls, ...limits }), config);
  }

  /** The index of the URL that has responded last. */
  private current = 0;

  private constructor(
    private readonly http: ConnectorHttp,
    private readonly config: ViewCopyContext["config"],
  ) {}

  commit(request: ViewCommitRequest): Promise<ViewCommit> {
    return this.post(VIEW_COMMIT_PATH, request);
  }

  async changes(ranges: readonly ViewRange[]): Promise<ViewChanges[]> {
    return (await this.post<{ changes: ViewChanges[] }>(VIEW_CHANGES_PATH, { ranges })).changes;
  }

  close(): void {
    this.http.close();
  }

  private async post<T>(path: string, body: object): Promise<T> {
    const urls = this.config["sql.server.url"];
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.postTo<T>(new URL(urls[this.current]!.replace(/\/$/, "") + path), body);
      } catch (error) {
        if (!(error instanceof RetriableError) || attempt === urls.length) throw error;
        this.current = (this.current + 1) % urls.length;
      }
    }
  }

  private async postTo<T>(url: URL, body: object): Promise<T> {
    const { "sql.server.user": user, "sql.server.password": password = "" } = this.config;
    const login = user ? { authorization: basicAuthorization(user, password) } : undefined;
    const headers = { "content-type": "application/json", ...login };
    const { status, body: bytes } = await this.http.request({
      method: "POST",
      url,
      headers,
      body: JSON.stringify(body),
    });
    const reply = parsed(bytes.toString());
    if (status === 200 && reply) return reply as T;
    const reason = typeof reply?.message === "string" ? reply.message.replace(/\.?$/, ".") : `status ${status}.`;
    const message = `The SQL server at ${url.origin} reports: ${reason}`;
    if (status === 409 || status === 429 || status >= 500) throw new RetriableError(message);
    if (status === 401 || status === 403)
      throw new ConfigError(`${message} Check sql.server.user and its password.`, { key: "sql.server.user" });
    throw new ConfigError(`${message} A copy of views needs Moldau's SQL server.`, {
      key: "sql.server.url",
    });
  }
}

function parsed(text: string): { message?: unknown } | undefined {
  try {
    return Object(JSON.parse(text)) as object;
  } catch {
    return undefined;
  }
}
