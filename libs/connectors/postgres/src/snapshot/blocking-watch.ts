// A long transaction holds up ALTER TABLE and TRUNCATE on its tables, with every statement that queues behind them, and
// CREATE INDEX CONCURRENTLY on any table. The snapshot of a capture therefore ends as soon as another session waits for it.
import { setTimeout as delay } from "node:timers/promises";
import { Connection } from "../connection/connection";
import type { TaskScope } from "../events/task-scope";

const CHECK_MS = 150;

/** The watch has its own connection and timer, so it also works while the task is paused or waits for Kafka. */
export class BlockingWatch {
  static async start({ context }: TaskScope, watched: Connection): Promise<BlockingWatch> {
    const [session] = await watched.query<{ pid: number }>("SELECT pg_backend_pid() AS pid");
    const watch = new BlockingWatch(await Connection.open(context));
    // A snapshot that cannot be watched must end too. Its next statement then reports the lost connection.
    void watch
      .run(session!.pid)
      .catch(() => undefined)
      .then(() => Promise.all([watched.close(), watch.close()]));
    return watch;
  }

  /** Whether the watch has ended the snapshot's session because another session was waiting for it. */
  hasGivenWay = false;
  private readonly stopping = new AbortController();

  private constructor(private readonly connection: Connection) {}

  async close(): Promise<void> {
    this.stopping.abort();
    await this.connection.close();
  }

  private async run(pid: number): Promise<void> {
    const waiters =
      "SELECT FROM pg_locks WHERE CASE WHEN NOT granted THEN $1 = ANY (pg_blocking_pids(pid)) END LIMIT 1";
    do await delay(CHECK_MS, undefined, { signal: this.stopping.signal });
    while ((await this.connection.query(waiters, [pid])).length === 0);
    this.hasGivenWay = true;
    // A server that is sorting would not notice a closed socket.
    await this.connection.query("SELECT pg_terminate_backend($1)", [pid]);
  }
}
