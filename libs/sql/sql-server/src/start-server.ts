import type { Socket } from "node:net";
import {
  type Endpoint,
  type OpenService,
  openUnlessStandby,
  reachable,
  type RunningService,
  type StandaloneHost,
  startService,
  unavailable,
  urlOf,
} from "@moldau/services-kit";
import { errorBodyOf } from "./http/errors";
import { openSqlServer } from "./open-server";
import { type NodeOptions, withDefaults } from "./options";
import { listenForPostgres } from "./postgres-port";

export interface SqlServerOptions extends Omit<NodeOptions, "url" | "tls">, Endpoint {
  /** Where the other servers reach this one; by default where it listens. */
  url?: string | undefined;
  /** Further listeners, for clients only. */
  alsoAt?: readonly Endpoint[];
  /** A listener for PostgreSQL's clients. It has the certificate of the first listener. */
  postgres?: Pick<Endpoint, "host" | "port"> | undefined;
}

export interface RunningSqlServer extends RunningService {
  readonly postgresPort?: number;
}

/** Push queries never finish, so waiting longer for them would only delay the stop. */
const GRACE_MS = 500;
const STARTING = "The server is reading its command topic.";

type Open = (url: string, standalone: StandaloneHost) => Promise<OpenService>;

/** Serves ksqlDB's HTTP API, and runs this server's share of the persistent queries. */
export function startSqlServer(options: SqlServerOptions): Promise<RunningSqlServer> {
  return listenFor(options, (url, standalone) => openSqlServer({ ...options, standalone, url }));
}

/** `open` gets the URL at which the other servers reach this one. */
export async function listenFor(options: SqlServerOptions, open: Open): Promise<RunningSqlServer> {
  if (options.postgres === undefined) return listenForHttp(options, open);
  let service: OpenService | undefined;
  const accept = async (socket: Socket) => {
    if (service === undefined) throw new Error(STARTING);
    await service.accept?.(socket);
  };
  const postgres = await listenForPostgres(options.postgres, accept, options.log);
  try {
    const running = await listenForHttp(options, open, (opened) => (service = opened));
    return { ...running, postgresPort: postgres.port, close: (cause) => (postgres.close(), running.close(cause)) };
  } catch (error) {
    postgres.close();
    throw error;
  }
}

function listenForHttp(
  options: SqlServerOptions,
  open: Open,
  onOpen = (service: OpenService) => service,
): Promise<RunningService> {
  return startService({
    endpoints: [options, ...(options.alsoAt ?? [])],
    log: options.log,
    http2: true,
    requestMs: 0,
    streamsEndMs: GRACE_MS,
    starting: unavailable(STARTING, 50302, errorBodyOf),
    open([own], standalone) {
      const url = options.url ?? urlOf({ ...own!, host: reachable(options.host) });
      const { client, prefix, log } = withDefaults({ ...options, url });
      return openUnlessStandby({ client, topic: `${prefix}commands`, log }, () => open(url, standalone)).then(onOpen);
    },
  });
}
