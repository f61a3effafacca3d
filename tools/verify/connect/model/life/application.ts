// What an application does to its database beside its ordinary writes. None of its statements may fail or wait a second for a
// lock, and whatever it does to one table, the changes of the others must arrive.
import { until } from "@moldau/e2e-support";
import type { ConnectApi } from "../../../../support/connect/connect-api";
import type { Dialect, Dice, Session } from "../schema";
import type { Workload } from "../workload";
import type { Cluster } from "./new-reader";

/** The part of a life that the application's events use. */
export interface Surroundings {
  readonly stage: Cluster & { readonly api: ConnectApi; readonly dialect: Dialect };
  /** The name of the capture. */
  readonly name: string;
  /** In PostgreSQL, a superuser's publication then has all tables. */
  readonly hasFewestKeys: boolean;
  readonly dice: Dice;
  readonly workload: Workload;
  /** Runs the statements in the application's main session, or in the given one. */
  execute(statements: readonly string[], session?: Session): Promise<void>;
  /** Commits a change of two other tables, and waits until it is in their topics. */
  othersGoOn(): Promise<void>;
  /** The number of rows that a new reader finds in a table's topic. */
  rowsInTopic(table: string): Promise<number>;
  create(): Promise<void>;
  remove(): Promise<void>;
}

/** Enough that the snapshot is still running when the capture has been paused. */
const LEDGER_ROWS = 20_000;

export class Application {
  constructor(private readonly life: Surroundings) {}

  get events(): Record<string, () => Promise<void>> {
    const common = {
      "long migration": () => this.longMigration(),
      "long transaction": () => this.longTransaction(),
      "report and migration during the first snapshot": () => this.busyFirstSnapshot(),
    };
    const unique = { "table with only a unique index": () => this.uniqueIndex() };
    if (!this.isPostgres) return { ...common, ...unique };
    return {
      ...common,
      "concurrent index on a new table": () => this.concurrentIndex(),
      "table of another owner": () => this.foreignTable(),
      ...(!this.life.hasFewestKeys && { ...unique, "restored dump": () => this.restoredDump() }),
    };
  }

  private get isPostgres(): boolean {
    return this.life.stage.dialect.isPostgres;
  }

  /** The locked table has changes that need its rows, and awaits a repair. Another table needs a repair too. */
  private async longMigration(): Promise<void> {
    const { life } = this;
    const locked = life.dice.pick(life.workload.tables);
    const other = life.workload.tables.find((each) => each !== locked)!;
    const unlogged = this.isPostgres ? "ALTER secret TYPE int USING secret + 1" : "MODIFY secret bigint";
    const lock = this.isPostgres ? `BEGIN; LOCK TABLE ${locked.name}` : `LOCK TABLES ${locked.name} WRITE`;
    await this.inSession(async (session) => {
      const work = `BEGIN; UPDATE ${locked.name} SET n = n + 1; ALTER TABLE ${locked.name} ${unlogged}; COMMIT`;
      await life.execute([`${work}; ${lock}`], session);
      await life.execute([`TRUNCATE ${other.name}`]);
      await life.othersGoOn();
      await this.untilRows(other.name, 0);
      await life.execute([this.isPostgres ? "COMMIT" : "UNLOCK TABLES"], session);
    });
  }

  /** It holds the locks of rows that a first snapshot is to read. PostgreSQL would create no slot meanwhile. */
  private async longTransaction(): Promise<void> {
    const { life } = this;
    const { name } = life.dice.pick(life.workload.tables);
    await this.inSession(async (session) => {
      await life.execute(["BEGIN", `UPDATE ${name} SET n = n + 1`], session);
      await (this.isPostgres ? this.restart() : life.remove().then(() => life.create()));
      await life.othersGoOn();
      await life.execute([`UPDATE ${name} SET n = n + 1`, life.dice.pick(["COMMIT", "ROLLBACK"])], session);
    });
  }

  /** A paused snapshot keeps its locks for as long as one of a very large table would. */
  private async busyFirstSnapshot(): Promise<void> {
    const { life } = this;
    const { api, admin, dialect } = life.stage;
    await life.remove();
    const digits = "(SELECT 0 d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4)";
    const numbers = [0, 1, 2, 3, 4, 5, 6].map((place) => `${digits} d${place}`).join();
    await life.execute([
      "CREATE TABLE ledger (id int PRIMARY KEY, note varchar(200))",
      `INSERT INTO ledger SELECT row_number() OVER (), repeat('x', 200) FROM ${numbers} LIMIT ${LEDGER_ROWS}`,
    ]);
    await this.inSession(async (session) => {
      const report = life.execute([`SELECT ${this.isPostgres ? "pg_sleep" : "sleep"}(3) FROM debits LIMIT 1`], session);
      const hasStarted = async (): Promise<boolean> => {
        await life.execute([`UPDATE ledger SET note = 'y' WHERE id = 1`]);
        const topic = `${life.name}.${dialect.namespace}.ledger`;
        const ends = await admin.listOffsets([{ topic, partition: 0 }], "latest").catch(() => undefined);
        return (ends?.get(`${topic}-0`) ?? 0) > 0;
      };
      const migrate = async (): Promise<void> => {
        await life.create();
        await until("the snapshot has rows", hasStarted, { intervalMs: 20 });
        await api.call("PUT", `/connectors/${life.name}/pause`);
        await life.execute(["ALTER TABLE ledger ADD extra int", `DELETE FROM ledger WHERE id IN (1, ${LEDGER_ROWS})`]);
        await api.call("PUT", `/connectors/${life.name}/resume`);
      };
      await Promise.all([report, migrate()]);
    });
    await life.othersGoOn();
    await this.untilRows("ledger", LEDGER_ROWS - 2, { intervalMs: 2000 });
    await life.execute(["DROP TABLE ledger"]);
  }

  private async uniqueIndex(): Promise<void> {
    const { life } = this;
    await life.execute([
      "CREATE TABLE codes (code varchar(9) NOT NULL UNIQUE, alias varchar(9) UNIQUE)",
      "INSERT INTO codes VALUES ('a', NULL), ('b', NULL), ('c', 'x')",
    ]);
    await this.untilRows("codes", 3);
    await life.execute(["UPDATE codes SET code = 'd' WHERE code = 'a'", "DELETE FROM codes WHERE code = 'b'"]);
    await life.othersGoOn();
    await this.untilRows("codes", 2);
    await life.execute(["DROP TABLE codes"]);
  }

  /** The capture tries to publish the table while its index is being built. */
  private async concurrentIndex(): Promise<void> {
    const { life } = this;
    await life.execute([
      `CREATE OR REPLACE FUNCTION slowly(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
         AS 'BEGIN PERFORM pg_sleep(1); RETURN $1; END'`,
    ]);
    await this.inSession(async (session) => {
      const statements = [
        "CREATE TABLE indexed (id int PRIMARY KEY); INSERT INTO indexed VALUES (1), (2), (3)",
        "CREATE INDEX CONCURRENTLY ON indexed (slowly(id))",
      ];
      await Promise.all([life.execute(statements, session), life.othersGoOn()]);
    });
    await this.untilRows("indexed", 3);
    await life.execute(["DROP TABLE indexed"]);
  }

  private async foreignTable(): Promise<void> {
    const { life } = this;
    await life.stage.dialect.administer("CREATE TABLE notes (id int PRIMARY KEY)");
    try {
      await life.remove();
      await life.create();
      await life.othersGoOn();
      await this.restart();
      await life.othersGoOn();
    } finally {
      await life.stage.dialect.administer("DROP TABLE notes");
    }
  }

  /** The statements of `pg_restore --clean` on the publication, with a pause that stands for a large table. */
  private async restoredDump(): Promise<void> {
    const { life } = this;
    const names = ["debits", "credits", ...life.workload.tables.map(({ name }) => name)];
    await this.inSession((session) =>
      life.execute(
        [
          "SET application_name = pg_restore",
          "DROP PUBLICATION dbz_publication",
          ...life.workload.transaction(),
          "SELECT pg_sleep(3)",
          "CREATE PUBLICATION dbz_publication WITH (publish_via_partition_root)",
          ...names.map((name) => `ALTER PUBLICATION dbz_publication ADD TABLE ONLY ${name}`),
        ],
        session,
      ),
    );
  }

  private restart(): Promise<unknown> {
    return this.life.stage.api.call("POST", `/connectors/${this.life.name}/restart?includeTasks=true`);
  }

  private async untilRows(table: string, count: number, { intervalMs = 200 } = {}): Promise<void> {
    const hasRows = async () => (await this.life.rowsInTopic(table).catch(() => undefined)) === count;
    await until(`the topic of ${table} has ${count} rows`, hasRows, { intervalMs });
  }

  private async inSession(work: (session: Session) => Promise<void>): Promise<void> {
    const session = await this.life.stage.dialect.openSession();
    await work(session).finally(() => session.close());
  }
}
