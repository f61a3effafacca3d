import { describeTable } from "../catalog/tables";
import { describeTypes } from "../catalog/types";
import { Connection } from "../connection/connection";
import type { CapturedTable } from "../events/captured-table";
import type { TaskScope } from "../events/task-scope";
import type { Relation } from "./pgoutput";
import { tableOfRelation } from "./relation-table";

const VISIBILITY_PAUSE_MS_MAX = 1024;

/**
 * The connection for SQL beside the stream. It is idle for long periods, so it is reopened if the server has
 * closed it.
 */
export class SideConnection {
  private connection: Connection | undefined;

  constructor(private readonly scope: TaskScope) {}

  /** Null for a table that is not captured. */
  async describe(relation: Relation, txId: number): Promise<CapturedTable | null> {
    if (!this.scope.capture.captures(relation)) return null;
    const connection = await this.open();
    await this.untilVisible(connection, txId);
    const types = await describeTypes(
      connection,
      relation.columns.map(({ typeOid }) => typeOid),
    );
    return tableOfRelation(this.scope, relation, await describeTable(connection, relation.oid), types);
  }

  async run(sql: string): Promise<void> {
    await (await this.open()).client.query(sql);
  }

  async close(): Promise<void> {
    await this.connection?.close();
  }

  /**
   * The server can stream a transaction just before other sessions see its DDL. The wait is limited, because the commit
   * may itself be waiting for a synchronous standby.
   */
  private async untilVisible(connection: Connection, txId: number): Promise<void> {
    for (let pauseMs = 1; pauseMs <= VISIBILITY_PAUSE_MS_MAX; pauseMs *= 2) {
      const locks = await connection.query("SELECT FROM pg_locks WHERE transactionid = $1::xid", [txId]);
      if (locks.length === 0) return;
      await this.scope.context.sleep(pauseMs);
    }
  }

  private async open(): Promise<Connection> {
    if (this.connection?.isOpen) return this.connection;
    await this.close();
    return (this.connection = await Connection.open(this.scope.context));
  }
}
