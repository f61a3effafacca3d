import { setTimeout } from "node:timers/promises";
import { type Backoff, backoffMs, timerMs } from "@moldau/base";
import { Connection } from "../connection/connection";
import type { TableScope } from "../events/task-scope";

const VISIBILITY_BACKOFF: Backoff = { firstMs: 1, maxMs: 1024 };
/** The pauses add up to about 2 s. */
const VISIBILITY_CHECKS = 11;
/** Transactions become visible nearly in the order of their commits, and each invisible one occupies a session. */
const RECENT_TRANSACTIONS = 4096;
const IDLE_MS = 3000;

/**
 * The connection for SQL beside the stream. It is idle for long periods, so it is reopened if the server has
 * closed it.
 */
export class SideConnection {
  private connection: Connection | undefined;
  /** The transactions that the stream has received, and that this connection may not see yet. */
  private txIds: number[] = [];
  private usedMs = 0;

  constructor(private readonly context: TableScope["context"]) {}

  /** The server's smart shutdown waits for every session, so an idle one should be closed. */
  get isIdle(): boolean {
    return this.connection !== undefined && Date.now() - this.usedMs > IDLE_MS;
  }

  async open(): Promise<Connection> {
    this.usedMs = Date.now();
    if (this.connection?.isOpen) return this.connection;
    await this.close();
    return (this.connection = await Connection.open(this.context));
  }

  received(txId: number): void {
    this.txIds.push(txId);
    if (this.txIds.length > 2 * RECENT_TRANSACTIONS) this.txIds.splice(0, RECENT_TRANSACTIONS);
  }

  /**
   * The server can stream a transaction just before other sessions see it. The wait is limited, because the commit may
   * itself be waiting for a synchronous standby. Returns whether all received transactions are visible.
   */
  async untilVisible(): Promise<boolean> {
    for (let retries = 0; this.txIds.length > 0 && retries < VISIBILITY_CHECKS; retries++) {
      const pauseMs = backoffMs(VISIBILITY_BACKOFF, retries, 0);
      const locks = await (
        await this.open()
      ).query("SELECT FROM pg_locks WHERE transactionid = ANY ($1::xid[])", [this.txIds]);
      if (locks.length === 0) this.txIds = [];
      else await setTimeout(timerMs(pauseMs), undefined, { signal: this.context.signal });
    }
    return this.txIds.length === 0;
  }

  async close(): Promise<void> {
    const { connection } = this;
    this.connection = undefined;
    await connection?.close();
  }
}
