// After a failover, the former primary may still run the connector, or start it again, and would write old rows over new ones.
// A sink that has moved to another cluster therefore lists the former clusters in the target, and each transaction looks for
// its own cluster in that list. The table exists only after the first takeover.
import { type Context, errorKindOf, RetriableError, type WritingCluster } from "@moldau/connect";
import type { ColumnType, Database } from "../database/database";

const TABLE = "moldau_fences";
const TEXT: ColumnType = { kind: "string" };

type Owner = Pick<Context<unknown>, "connectorName" | "log">;

/**
 * Checks that this cluster may still write. A *term* begins at `sinceMs`, when a cluster takes the connector over, and an
 * entry fences only earlier terms. The object lasts as long as its connection, so a fenced task that retries learns of a new
 * term.
 */
export class Fence {
  /** Call it outside a transaction. */
  static async open(database: Database, owner: Owner, cluster: WritingCluster): Promise<Fence> {
    const fence = new Fence(database, owner, cluster);
    if (cluster.replaces.length > 0) await fence.excludeFormerWriters();
    // A fenced sink must not alter tables either.
    await fence.check();
    return fence;
  }

  private readonly connector: string;
  private exists = false;

  private constructor(
    private readonly database: Database,
    private readonly owner: Owner,
    private readonly cluster: WritingCluster,
  ) {
    this.connector = database.literal(owner.connectorName, TEXT);
  }

  /**
   * Call it last in a transaction. Its lock makes a successor wait for the commit.
   * @throws RetriableError if another cluster has taken the connector over
   */
  async check(): Promise<void> {
    const { database, cluster } = this;
    const isPostgres = database.dialect === "postgresql";
    if (isPostgres || !this.exists) this.exists = await this.lockAndFind();
    if (!this.exists) return;
    const [successor] = await database.rows(
      `SELECT successor FROM ${TABLE} WHERE connector = ${this.connector} AND cluster = ${database.literal(cluster.clusterId, TEXT)}
        AND since_ms > ${cluster.sinceMs}${isPostgres ? "" : " LOCK IN SHARE MODE"}`,
    );
    if (successor === undefined) return;
    throw new RetriableError(
      `The cluster ${String(successor[0])} has taken this connector over, and writes to the target. Stop this cluster's workers until a failback. If this cluster is meant to write, delete the connector's rows from ${TABLE}.`,
    );
  }

  /**
   * Returns whether the table of fences exists, and in PostgreSQL takes the shared lock. A table of another connector's account
   * counts as absent.
   */
  private async lockAndFind(): Promise<boolean> {
    const { database } = this;
    if (database.dialect === "mysql") {
      const sql = `SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = '${TABLE}'`;
      return (await database.rows(sql)).length > 0;
    }
    const [row] = await database.rows(
      `SELECT pg_advisory_xact_lock_shared(${this.lockKey()}), has_table_privilege(to_regclass('${TABLE}'), 'SELECT')`,
    );
    return row![1] === "t";
  }

  private lockKey(): string {
    return `hashtext('${TABLE}'), hashtext(${this.connector})`;
  }

  private async excludeFormerWriters(): Promise<void> {
    const { database, cluster } = this;
    const key = database.typeName(TEXT, [TEXT, TEXT, { kind: "int64" }]);
    const create = `CREATE TABLE IF NOT EXISTS ${TABLE} (connector ${key}, cluster ${key}, since_ms bigint, successor ${key}, PRIMARY KEY (connector, cluster, since_ms))`;
    const successor = database.literal(cluster.clusterId, TEXT);
    const rows = cluster.replaces.map(
      (former) => `(${this.connector}, ${database.literal(former, TEXT)}, ${cluster.sinceMs}, ${successor})`,
    );
    try {
      if (!(await this.lockAndFind()))
        // Another task may create it at the same time.
        await database.execute(create).catch(async (error: unknown) => {
          if (!(await this.lockAndFind())) throw error;
        });
      await database.execute(
        `INSERT INTO ${TABLE} VALUES ${rows.join(", ")} ${database.onConflict(["connector", "cluster", "since_ms"], ["successor"])}`,
      );
      if (database.dialect === "postgresql") await database.execute(`SELECT pg_advisory_xact_lock(${this.lockKey()})`);
    } catch (error) {
      if (errorKindOf(error) !== "config") throw error;
      this.owner.log.warn(
        `The cluster that ran this connector before can still write to the target, until you run ${create}, let the connector's account write to that table, and restart the connector. ${(error as Error).message}`,
      );
    }
  }
}
