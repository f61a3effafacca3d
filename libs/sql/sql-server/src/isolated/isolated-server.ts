// Runs the SQL server in a child process, so that a query that exhausts its memory cannot end a "host" process that also runs
// brokers. The host keeps the port, relays the requests, and restarts the child. After repeated crashes, the child starts on
// "probation": it starts its queries one by one, so that the host can tell which of them causes the crash.
import type { Socket } from "node:net";
import { totalmem } from "node:os";
import { backoffMs, timerMs } from "@moldau/base";
import { createHandler, type Exchange, type Handler, HttpError, type Log, sendError } from "@moldau/services-kit";
import { errorBodyOf } from "../http/errors";
import type { NodeOptions } from "../options";
import { listenFor, type RunningSqlServer, type SqlServerOptions } from "../start-server";
import { CrashHistory } from "./crash-history";
import type { PortableOptions } from "./messages";
import { relay } from "./relay";
import { ProcessEnd, ServerProcess } from "./server-process";

export interface IsolationOptions extends Pick<NodeOptions, "log" | "tracing" | "onWork"> {
  /** The limit of the heap. Default: a quarter of the machine's or container's memory, from 256 to 4,096. */
  readonly memoryMb?: number | undefined;
  /** How the user sets `memoryMb`, for messages. */
  readonly memorySetting: string;
}

export interface IsolatedServer {
  readonly handle: Handler;
  /** Takes a paused connection of a PostgreSQL client. */
  accept(socket: Socket): Promise<void>;
  stop(): Promise<void>;
}

const RESTART = { firstMs: 200, maxMs: 10_000 };

/** Rejects if the server cannot start with these options. `readOptions` is called for each process. */
export async function openIsolatedSqlServer(
  readOptions: () => Promise<PortableOptions>,
  isolation: IsolationOptions,
): Promise<IsolatedServer> {
  const supervisor = new Supervisor(readOptions, isolation);
  await supervisor.open().catch(async (error: unknown) => {
    if (error instanceof ProcessEnd && error.isCrash) return;
    await supervisor.stop();
    throw error;
  });
  return supervisor;
}

/** An isolated server with its own listener. */
export function startIsolatedSqlServer(
  options: Omit<SqlServerOptions, keyof IsolationOptions | "probation">,
  isolation: IsolationOptions,
): Promise<RunningSqlServer> {
  return listenFor(options, (url) => openIsolatedSqlServer(() => Promise.resolve({ ...options, url }), isolation));
}

class Supervisor implements IsolatedServer {
  private readonly crashes = new CrashHistory();
  private readonly log: Log;
  private opening: Promise<Handler> | undefined;
  private process: ServerProcess | undefined;
  private restarting: NodeJS.Timeout | undefined;
  private failedStarts = 0;
  /** Whether the service has persistent queries, for which the process is restarted without a request. */
  private hasWork = true;
  private isStopped = false;

  constructor(
    private readonly readOptions: () => Promise<PortableOptions>,
    private readonly isolation: IsolationOptions,
  ) {
    this.log = isolation.log ?? (() => undefined);
  }

  readonly handle: Handler = (request, response) =>
    void this.open().then(
      (handle) => handle(request, response),
      ({ message }: Error) =>
        sendError(response, new HttpError(503, `The SQL server cannot start: ${message}`), undefined, errorBodyOf),
    );

  async accept(socket: Socket): Promise<void> {
    await this.open();
    await this.process!.adopt(socket);
  }

  open(): Promise<Handler> {
    clearTimeout(this.restarting);
    return (this.opening ??= this.readOptions().then(
      (options) => this.launch(options),
      (error: Error) => {
        this.onEnded(error.message);
        throw error;
      },
    ));
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    clearTimeout(this.restarting);
    await this.process?.stop();
  }

  private async launch(options: PortableOptions): Promise<Handler> {
    if (this.isStopped) throw new Error("it is stopping");
    const { memoryMb = defaultMemoryMb(), memorySetting, tracing } = this.isolation;
    const { log, crashes } = this;
    const onWork = (hasWork: boolean): void => {
      this.hasWork = hasWork;
      this.isolation.onWork?.(hasWork);
    };
    const probation = crashes.nextProbation();
    const server = (this.process = new ServerProcess({
      options,
      probation,
      memoryMb,
      memorySetting,
      log,
      tracing,
      onWork,
    }));
    const startedAtMs = performance.now();
    let transientQueries = 0;
    void server.ended.then(({ reason, isCrash }) => {
      const uptimeMs = performance.now() - startedAtMs;
      if (isCrash) crashes.record({ reason, uptimeMs, trial: server.trial, hadTransientQuery: transientQueries > 0 });
      this.onEnded(reason);
    });
    const { port, routes } = await server.ready;
    this.failedStarts = 0;
    const relayQuery = (exchange: Exchange): Promise<void> => {
      transientQueries++;
      return relay(exchange, server, port).finally(() => transientQueries--);
    };
    return createHandler({
      routes: routes.map((route) => ({
        ...route,
        handle: route.path.startsWith("/query") ? relayQuery : (exchange) => relay(exchange, server, port),
      })),
      telemetry: { log, tracing },
      errorBodyOf,
    });
  }

  /** Without persistent queries, the next request starts the next process. */
  private onEnded(reason: string): void {
    if (this.isStopped) return;
    this.opening = undefined;
    this.log("error", `the server has stopped: ${reason}`);
    if (!this.hasWork) return;
    const delayMs = backoffMs(RESTART, this.crashes.count + this.failedStarts++, Math.random());
    this.restarting = setTimeout(() => void this.open().catch(() => undefined), timerMs(delayMs)).unref();
  }
}

function defaultMemoryMb(): number {
  const bytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.min(4096, Math.max(256, Math.floor(bytes / 4 / 2 ** 20)));
}
