import {
  type Endpoint,
  type Handler,
  HttpError,
  listen,
  type Listener,
  reachable,
  sendError,
  urlOf,
} from "@moldau/services-kit";
import { errorBodyOf } from "./http/errors";
import { openSqlServer } from "./open-server";
import type { NodeOptions } from "./options";

export interface SqlServerOptions extends Omit<NodeOptions, "url" | "tls">, Endpoint {
  /** Where the other servers reach this one; by default where it listens. */
  url?: string | undefined;
  /** Further listeners, for clients only. */
  alsoAt?: readonly Endpoint[];
}

export interface RunningSqlServer {
  readonly url: string;
  /** Rejects when the server cannot continue. */
  readonly failed: Promise<never>;
  close(): Promise<void>;
}

/** Push queries never finish, so waiting longer for them would only delay the stop. */
const GRACE_MS = 500;

/** Serves ksqlDB's HTTP API, and runs this server's share of the persistent queries. */
export async function startSqlServer(options: SqlServerOptions): Promise<RunningSqlServer> {
  let current: Handler = (request, response) => {
    const notReady = new HttpError(50302, "The server is reading its command topic.", { "retry-after": "1" });
    if (request.url === "/livez") response.end("{}");
    else sendError(response, notReady, undefined, errorBodyOf);
  };
  const handle: Handler = (request, response) => current(request, response);
  const onProblem = ({ message }: Error) => options.log?.("warn", message);
  const listeners: Listener[] = [];
  const closeListeners = () => Promise.all(listeners.map((listener) => listener.close(GRACE_MS)));
  try {
    // Before the election: a second process with this port must not replace the first in the group.
    for (const { host, port, tls } of [options, ...(options.alsoAt ?? [])]) {
      listeners.push(await listen({ host, port, tls, handle, onProblem, http2: true, requestMs: 0 }));
    }
    const { url, port } = listeners[0]!;
    const advertised = options.url ?? urlOf({ host: reachable(options.host), port, tls: options.tls });
    const server = await openSqlServer({ ...options, url: advertised });
    current = server.handle;
    return {
      url,
      failed: server.failed,
      close: async () => void (await Promise.all([closeListeners(), server.stop()])),
    };
  } catch (error) {
    await closeListeners();
    throw error;
  }
}
