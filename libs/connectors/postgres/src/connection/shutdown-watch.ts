// PostgreSQL's shutdown waits until a replication client has read all changes, and accepts no connections meanwhile. A task
// that is paused, or that waits for Kafka, reads nothing, so it would neither finish nor notice.
import type { SourceContext, SourceItem } from "@moldau/connect";
import type { PostgresConfig } from "../config";
import { Connection } from "./connection";
import { codeOf } from "./remedies";

type TaskContext = SourceContext<PostgresConfig>;

const CHECK_MS = 3000;
const CANNOT_CONNECT_NOW = "57P03";

/**
 * Runs `read`. While the worker takes no records, a timer tests whether the server is shutting down, and if so ends the
 * connections of `read`.
 */
export async function* yieldingToShutdown(
  context: TaskContext,
  read: (context: TaskContext) => AsyncGenerator<SourceItem[]>,
): AsyncGenerator<SourceItem[]> {
  const shutdown = new AbortController();
  const own = { ...context, signal: AbortSignal.any([context.signal, shutdown.signal]) };
  /** The checks since a batch was handed to the worker. Undefined while the task reads. */
  let checks: number | undefined;
  const check = (): void => {
    if (checks === undefined || checks++ === 0 || own.signal.aborted) return;
    Connection.use(own, "sql", () => Promise.resolve()).catch((error: Error) => {
      if (codeOf(error.cause ?? error) === CANNOT_CONNECT_NOW) shutdown.abort();
    });
  };
  const timer = setInterval(check, CHECK_MS).unref();
  try {
    for await (const batch of read(own)) {
      checks = 0;
      yield batch;
      checks = undefined;
      if (shutdown.signal.aborted)
        throw new Error("The connection to PostgreSQL has ended, because the server was shut down.");
    }
  } finally {
    clearInterval(timer);
  }
}
