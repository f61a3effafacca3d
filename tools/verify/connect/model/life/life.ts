// One seed of a capture's life, on a real cluster. After each event, a new reader must find each table in its topic.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { type SinkRecord, type Struct, testSink } from "@moldau/connect";
import { eventually, until } from "@moldau/e2e-support";
import type { CommitMark } from "@moldau/extensions";
import type { ConnectApi } from "../../../../support/connect/connect-api";
import { hasPgbouncer } from "../../../../support/connect/pgbouncer";
import { compareCopy } from "../compare";
import type { Subject } from "../load-subject";
import { type Config, createTable, type Dialect, Dice, type Loss, LOSSES, type Session, type Table } from "../schema";
import { Workload } from "../workload";
import { Application } from "./application";
import { afterCompaction, type Cluster, decode, readMarks, readTopic, rowsOf } from "./new-reader";
import { copyThroughPool } from "./pooled-copy";
import type { ServiceAddress } from "./service-address";

export interface Stage extends Cluster {
  readonly api: ConnectApi;
  readonly dialect: Dialect;
  readonly subject: Subject;
  /** Where the connectors reach the database. */
  readonly address: ServiceAddress;
  /** Runs a command against the worker. */
  moldau(this: void, ...words: string[]): Promise<void>;
  /** Kills the process of the cluster and its worker, and starts it again. */
  crash(): Promise<void>;
  /**
   * Gives the cluster a standby, which loses its link during `whileLinked`. After `whileCutOff`, the cluster is killed, and
   * the standby takes its place on the stage. Resolves with the names of the workloads that the failover has stopped.
   */
  failOver(steps: Record<"whileLinked" | "whileCutOff", () => Promise<unknown>>): Promise<string[]>;
}

const EVENTS = 10;
const DEADLINE_MS = 90_000;
const SINK = { "insert.mode": "upsert", "pk.mode": "record_key" };

export class Life {
  readonly trace: string[] = [];
  readonly totals = { checks: 0, rows: 0, marks: 0 };
  private readonly dice: Dice;
  private readonly workload: Workload;
  private readonly name: string;
  private readonly format: "Avro" | "Json";
  private readonly config: Config;
  private readonly hasFewestKeys: boolean;
  private session: Session | undefined;
  private transfers = 0;
  /** The marks before it have been checked. */
  private firstNewMark = 0;

  constructor(
    private readonly stage: Stage,
    private readonly seed: number,
  ) {
    const { dialect } = stage;
    this.dice = new Dice(seed);
    this.name = `${dialect.isPostgres ? "pg" : "my"}-${seed}`;
    this.format = seed % 4 === 3 ? "Json" : "Avro";
    this.hasFewestKeys = seed % 2 === 0;
    // Without its generated column, such a table has no key. By default, each partition has a topic of its own.
    const unfit = ["generated key", ...(this.hasFewestKeys ? ["partitioned"] : [])];
    const traits = dialect.traits.filter((trait) => !unfit.includes(trait));
    this.workload = new Workload({ ...dialect, traits, publishesAllTables: false }, this.dice);
    const postgres = {
      "publication.autocreate.mode": "filtered",
      "publish.via.partition.root": true,
      "status.update.interval.ms": 300,
      "use.unique.index": true,
    };
    const mysql = { "include.schema.changes": false, "snapshot.initial.incremental": true };
    const chosen = {
      ...dialect.exactKeys,
      ...(dialect.isPostgres ? postgres : mysql),
      "table.exclude.list": ".*ghost.*",
      "incremental.snapshot.chunk.size": 4,
    };
    this.config = {
      ...dialect.sourceConfig,
      "database.port": stage.address.port,
      "connector.class": dialect.isPostgres ? "PostgresConnector" : "MySqlConnector",
      "topic.prefix": this.name,
      ...(!this.hasFewestKeys && chosen),
    };
  }

  /** With `only`, the life consists of the events whose names match it, each once. */
  async run(only?: RegExp): Promise<void> {
    const { stage, workload, dice } = this;
    await stage.dialect.reset();
    this.session = await stage.dialect.openSession();
    if (!stage.dialect.isPostgres) await this.execute(["SET GLOBAL binlog_row_metadata = FULL"]);
    await this.execute([
      ...["debits", "credits"].map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY)`),
      ...workload.newTable(),
      ...workload.newTable(),
    ]);
    try {
      if (this.seed % 3 === 0) await this.startAsConnector();
      await this.create();
      await this.check();
      const events = Object.entries({ ...this.events, ...this.application.events });
      const chosen = only && events.filter(([name]) => only.test(name));
      for (let count = 0; count < (chosen?.length ?? EVENTS); count++) {
        const drawn = dice.oneIn(3) ? (["migration", this.events.migration!] as const) : dice.pick(events);
        const [name, happen] = chosen?.[count] ?? drawn;
        this.trace.push(`-- ${name}`);
        await happen();
        await this.execute(workload.transaction());
        await this.check();
      }
      // A second cluster takes longer than all other events together.
      if (this.seed % 3 === 2 && !only) await this.failOver();
      await this.remove({ keepsTopics: false });
    } finally {
      await this.session.close();
      await stage.api.request("DELETE", `/captures/${this.name}?force=true`);
    }
  }

  private readonly events: Readonly<Record<string, () => Promise<unknown>>> = {
    migration: () => this.execute(this.workload.migration()),
    "new table": () => this.execute(this.workload.newTable()),
    truncation: () => this.execute([`TRUNCATE ${this.anyTable().name}`]),
    "wider key": () => this.widenKey(),
    "reload of equal rows": () => this.reload(),
    crash: async () => {
      await this.write();
      await this.stage.crash();
    },
    "lost log": () => this.whileStopped(() => this.loseLog()),
    "reset offsets": () => this.whileStopped(() => this.stage.api.call("DELETE", `/connectors/${this.name}/offsets`)),
    ...Object.fromEntries(LOSSES.map((loss) => [`database's ${loss}`, () => this.loseCommits(loss)])),
    "copy through a pool": () => this.copyThroughPool(),
    pause: () => this.pause(),
    retention: () => this.expire(),
    compaction: () => this.compact(),
    "deleted topic": () => this.whileStopped(() => this.stage.admin.deleteTopic(this.topicOf(this.anyTable().name))),
    removal: async () => {
      await this.remove({ keepsTopics: this.dice.oneIn(2) });
      await this.write();
      await this.create();
    },
  };

  private get application(): Application {
    const { stage, name, dice, workload } = this;
    const rowsInTopic = async (table: string) => rowsOf(await this.eventsOf(table)).length;
    return new Application({
      ...{ stage, name, dice, workload, rowsInTopic, hasFewestKeys: this.hasFewestKeys },
      execute: (statements, session) => this.execute(statements, session),
      create: () => this.create(),
      remove: () => this.remove({ keepsTopics: false }),
      othersGoOn: async () => {
        await this.transfer();
        const hasArrived = async () => (await rowsInTopic("credits").catch(() => 0)) === this.transfers;
        await until("the changes of the other tables arrive", hasArrived, { intervalMs: 200 });
      },
    });
  }

  private anyTable(): Table {
    return this.dice.pick(this.workload.tables);
  }

  private topicOf(table: string): string {
    return `${this.name}.${this.stage.dialect.namespace}.${table}`;
  }

  private get converters(): Config {
    const name = `${this.format}Converter`;
    const names = this.format === "Avro" && { "key.converter.exact.names": true, "value.converter.exact.names": true };
    return { "key.converter": name, "value.converter": name, ...names };
  }

  private create(): Promise<void> {
    const hasDefault = this.format === "Avro" && this.seed % 3 !== 0;
    return this.stage.api.put(this.name, { ...this.config, ...(!hasDefault && this.converters), capture: true });
  }

  /** The capture then adopts topics with truncate events, and without tombstones. */
  private async startAsConnector(): Promise<void> {
    const { api, admin } = this.stage;
    this.trace.push("-- an ordinary connector, to be adopted");
    await api.put(this.name, {
      ...this.config,
      ...this.converters,
      ...(!this.stage.dialect.isPostgres && this.stage.dialect.administrator),
      "skipped.operations": "none",
      "tombstones.on.delete": false,
    });
    for (const statements of [[], [`TRUNCATE ${this.anyTable().name}`, ...this.workload.transaction()]]) {
      await this.execute(statements);
      await this.transfer();
      const topic = this.topicOf("credits");
      const hasArrived = async () =>
        /^(?!.*SNAPSHOTTING).*IN_SYNC/.test(JSON.stringify((await api.healthyStatus(this.name)) ?? "")) &&
        (await admin.listTopics()).some(({ name }) => name === topic) &&
        (await readTopic(this.stage, topic).catch(() => [])).length >= this.transfers;
      await until("the connector streams", hasArrived, { intervalMs: 200 });
    }
  }

  private async remove({ keepsTopics }: { keepsTopics: boolean }): Promise<void> {
    const { api, admin, dialect } = this.stage;
    await this.checkMarks();
    await api.call("DELETE", `/captures/${this.name}?keepTopics=${keepsTopics}`);
    this.firstNewMark = 0;
    const sql = "SELECT slot_name FROM pg_replication_slots UNION SELECT pubname FROM pg_publication";
    if (dialect.isPostgres) assert.deepEqual(await dialect.query("shop", sql), []);
    const incidents = async () =>
      (await admin.describeWorkloads({ withIncidents: true }))!.workloads.flatMap((each) =>
        each.name === this.name ? each.incidents : [],
      );
    await until("its incidents are resolved", async () => (await incidents()).length === 0);
    const remaining = async () =>
      (await admin.listTopics()).filter(
        ({ name }) => /^[.-]/.test(name.replace(this.name, "")) && name.startsWith(this.name),
      );
    if (!keepsTopics)
      return eventually(async () => assert.equal((await remaining()).map(({ name }) => name).join(), ""));
    // No later capture uses the kept topic of a dropped or renamed table, so only the user can delete it.
    const tables = ["debits", "credits", ...this.workload.tables.map(({ name }) => name)];
    for (const { name } of await remaining())
      if (name.startsWith(this.topicOf("")) && !tables.some((table) => this.topicOf(table) === name))
        await admin.deleteTopic(name);
  }

  private async whileStopped(work: () => Promise<unknown>): Promise<void> {
    await this.checkMarks();
    await this.stage.api.stop(this.name);
    await this.write();
    await work();
    await this.stage.api.call("PUT", `/connectors/${this.name}/resume`);
  }

  /** The lag must show that the stream waits, and that it has caught up. */
  private async pause(): Promise<void> {
    const { api } = this.stage;
    const hasLag = (test: (seconds: number) => boolean) => async () => {
      const statistics = (await api.call("GET", `/connectors/${this.name}/statistics`)) as { lag_seconds: number };
      return test(statistics.lag_seconds);
    };
    await api.call("PUT", `/connectors/${this.name}/pause`);
    await this.write();
    await until(
      "the lag grows",
      hasLag((seconds) => seconds > 4),
      { intervalMs: 200 },
    );
    await api.call("PUT", `/connectors/${this.name}/resume`);
    await until(
      "the lag ends",
      hasLag((seconds) => seconds === 0),
      { intervalMs: 200 },
    );
  }

  /** The standby lacks the last commits, whose log the database may have discarded. */
  private async failOver(): Promise<void> {
    const { stage } = this;
    this.trace.push("-- failover to a standby with lag");
    const stopped = await stage.failOver({
      whileLinked: () => this.write(),
      whileCutOff: async () => {
        await this.write();
        await this.check();
        await this.checkMarks();
      },
    });
    assert.deepEqual(stopped, []);
    // The topics were cut off at different moments, so the copied marks need not fit them.
    this.firstNewMark = (await readMarks(stage, this.name)).length;
    for (let round = 0; round < 2; round++) {
      await this.write();
      await this.check();
    }
  }

  /** The capture has read commits that the database then loses. Applications write more than that before the capture returns. */
  private async loseCommits(loss: Loss, lost: readonly string[] = []): Promise<void> {
    const { stage, workload, dice } = this;
    const replaceServer = await stage.dialect.prepareLoss(loss, () => this.write());
    const kept = { tables: structuredClone(workload.tables), transfers: this.transfers };
    this.trace.push("-- the commits from here on are lost");
    await this.execute([...lost, ...(dice.oneIn(2) ? workload.migration() : [])]);
    await this.write();
    await this.check();
    await this.checkMarks();
    const lostTransfers = this.transfers;
    await stage.address.whileInterrupted(async () => {
      await this.session!.close();
      await replaceServer();
      this.trace.push("-- the server is replaced");
      this.session = await stage.dialect.openSession();
      workload.tables.splice(0, Infinity, ...kept.tables);
      this.transfers = kept.transfers;
      while (this.transfers <= 2 * lostTransfers - kept.transfers) await this.write();
    });
  }

  private async copyThroughPool(): Promise<void> {
    const { dialect, address, moldau } = this.stage;
    assert.ok(hasPgbouncer(), "PgBouncer is not on PATH. Run: source .ci/install");
    await copyThroughPool({
      ...{ dialect, moldau, name: `pooled${this.trace.length}`, port: address.port },
      execute: (statements) => this.execute(statements),
      loseCommits: (lost) => this.loseCommits(this.dice.pick(LOSSES), lost),
    });
  }

  private async loseLog(): Promise<void> {
    const { dialect } = this.stage;
    await dialect.disconnect();
    if (dialect.isPostgres) {
      const losses = [
        "SELECT pg_drop_replication_slot('debezium')",
        "SELECT pg_replication_slot_advance('debezium', pg_current_wal_flush_lsn())",
        "DROP PUBLICATION dbz_publication",
      ];
      const loss = this.dice.pick(losses);
      this.trace.push(loss);
      return void (await dialect.administer(loss));
    }
    await this.execute(["FLUSH BINARY LOGS"]);
    const logs = () => dialect.query("shop", "SHOW BINARY LOGS");
    await until(
      "the binlog is purged",
      async () => {
        await dialect.query("shop", `PURGE BINARY LOGS TO '${(await logs()).at(-1)!.Log_name}'`);
        return (await logs()).length === 1;
      },
      { intervalMs: 200 },
    );
  }

  /** Someone gives a topic the policy `delete`, and its records expire. The capture keeps running. */
  private async expire(): Promise<void> {
    const { admin } = this.stage;
    const topic = this.topicOf(this.anyTable().name);
    await admin.alterConfigs({ type: "topic", name: topic }, { "cleanup.policy": "compact,delete" });
    const end = (await admin.listOffsets([{ topic, partition: 0 }], "latest")).get(`${topic}-0`)!;
    const deleted = () =>
      admin.deleteRecords([{ topic, partition: 0, beforeOffset: end }]).then(
        () => true,
        () => false,
      );
    await until("the records are deleted", deleted, { intervalMs: 100 });
  }

  /** From now on, the broker compacts the topic at once. It keeps no tombstone until the capture restores their retention. */
  private async compact(): Promise<void> {
    const eager = {
      "min.compaction.lag.ms": "0",
      "delete.retention.ms": "0",
      "segment.ms": "100",
      "min.cleanable.dirty.ratio": "0",
    };
    await this.stage.admin.alterConfigs({ type: "topic", name: this.topicOf(this.anyTable().name) }, eager);
    for (let round = 0; round < 3; round++) await Promise.all([this.write(), delay(300)]);
  }

  private async widenKey(): Promise<void> {
    const { name, id } = this.anyTable();
    const { isPostgres } = this.stage.dialect;
    await this.execute([
      `ALTER TABLE ${name} ${isPostgres ? `ALTER ${id} TYPE bigint` : `MODIFY ${id} bigint NOT NULL`}`,
    ]);
  }

  /** A repair writes only what differs, so a reader's copy of the rows that return is never emptied. */
  private async reload(): Promise<void> {
    const { stage } = this;
    const topic = this.topicOf("credits");
    const deletes = async () => (await readTopic(stage, topic)).filter(({ value }) => value === null).length;
    if (!stage.dialect.isPostgres) return;
    const before = await deletes();
    await this.execute(["BEGIN", "TRUNCATE credits", "INSERT INTO credits SELECT id FROM debits", "COMMIT"]);
    await this.check();
    assert.equal(await deletes(), before, "rows were deleted that the table still has");
  }

  private async write(): Promise<void> {
    for (let round = 0; round < 3; round++) {
      await this.execute(this.workload.transaction());
      await this.transfer();
    }
  }

  /** At each commit, the two tables have the same rows. */
  private async transfer(): Promise<void> {
    const id = ++this.transfers;
    for (const sql of ["BEGIN", `INSERT INTO debits VALUES (${id})`, `INSERT INTO credits VALUES (${id})`, "COMMIT"])
      await this.session!.query(sql);
  }

  private idsAt(mark: CommitMark, table: string, all: readonly SinkRecord[]): number[] {
    const [end = 0] = mark.offsets[this.topicOf(table)] ?? [];
    return rowsOf(all.filter(({ offset }) => offset < end))
      .map(({ key }) => (key as Struct).id as number)
      .sort((a, b) => a - b);
  }

  private async eventsOf(table: string): Promise<SinkRecord[]> {
    return decode(this.stage, this.format, await readTopic(this.stage, this.topicOf(table)));
  }

  /** Every mark that calls both tables fresh must lie at a commit, and none before an earlier one. */
  private async checkMarks(): Promise<void> {
    const marks = await readMarks(this.stage, this.name);
    const [debits, credits] = [await this.eventsOf("debits"), await this.eventsOf("credits")];
    let latest = 0;
    for (const mark of marks.slice(this.firstNewMark)) {
      if (["debits", "credits"].some((table) => this.topicOf(table) in mark.stale)) continue;
      const ids = this.idsAt(mark, "debits", debits);
      assert.deepEqual(this.idsAt(mark, "credits", credits), ids, "a mark lies within a transaction");
      assert.ok(ids.length >= latest && ids.length === (ids.at(-1) ?? 0), "a mark is no state of the database");
      latest = ids.length;
      this.totals.marks++;
    }
    this.firstNewMark = marks.length;
  }

  /** A migration is noticed only with the next review of the catalog, so a difference counts when it outlasts the deadline. */
  private async check(): Promise<void> {
    await this.transfer();
    let [failure, judged] = [new Error("The capture has written no mark."), ""];
    for (const deadlineMs = performance.now() + DEADLINE_MS; performance.now() < deadlineMs; await delay(150)) {
      await this.stage.api.healthyStatus(this.name).catch((error: Error) => {
        if (!this.trace.includes(`-- ${error.message.split("\n")[0]}`))
          this.trace.push(`-- ${error.message.split("\n")[0]}`);
      });
      const mark = (await readMarks(this.stage, this.name).catch(() => [])).at(-1);
      if (mark === undefined || JSON.stringify(mark) === judged) continue;
      judged = JSON.stringify(mark);
      try {
        await this.judge(mark);
        return await this.untilNoIncident();
      } catch (error) {
        failure = error as Error;
      }
    }
    throw failure;
  }

  private async untilNoIncident(): Promise<void> {
    const open = async () =>
      (await this.stage.admin.describeWorkloads({ withIncidents: true }))!.workloads.flatMap(({ name, incidents }) =>
        name === this.name ? incidents.map(({ key }) => key) : [],
      );
    const hasNone = await until("no incident", async () => (await open()).length === 0, {
      timeoutMs: 10_000,
      intervalMs: 100,
    }).catch(() => false);
    assert.ok(hasNone, `the topics are right, but these incidents are open: ${(await open()).join()}`);
    this.totals.checks++;
  }

  private async judge(mark: CommitMark): Promise<void> {
    assert.deepEqual(mark.stale, {});
    assert.equal(
      this.idsAt(mark, "credits", await this.eventsOf("credits")).length,
      this.transfers,
      "the stream is behind",
    );
    let rows = 0;
    for (const table of this.workload.tables) {
      const topic = this.topicOf(table.name);
      assert.ok(mark.offsets[topic], `the mark lacks ${topic}`);
      const records = await readTopic(this.stage, topic, mark.offsets[topic][0]);
      const compacted = new Set(afterCompaction(records).map(({ offset }) => offset));
      const events = await decode(this.stage, this.format, records);
      const [now, later] = [rowsOf(events), rowsOf(events.filter(({ offset }) => compacted.has(offset)))];
      const offsetsOf = (list: SinkRecord[]) => list.map(({ offset }) => offset).sort((a, b) => a - b);
      assert.deepEqual(offsetsOf(later), offsetsOf(now), `compaction would change the rows of ${table.name}`);
      rows += await this.compare(table, now);
    }
    this.totals.rows += rows;
  }

  /** The database turns the values into text. The table has no defaults, so a field that an event lacks is null. */
  private async compare(table: Table, events: readonly SinkRecord[]): Promise<number> {
    const { dialect, subject } = this.stage;
    const { name, id } = table;
    const columns = table.columns.map((column) => ({ ...column, options: "NULL" }));
    await dialect.query("copy", `DROP TABLE IF EXISTS ${name}; ${createTable({ ...table, columns, trait: "plain" })}`);
    const fields = this.workload.namesOf(table);
    const config = { ...dialect.sinkConfig, ...SINK, "table.name.format": name, "fields.whitelist": fields.join() };
    const sink = await testSink({ ...subject.debeziumSink, validate: undefined }, { config });
    await sink.put(events).finally(() => sink.close());
    const select = `SELECT ${fields.join()} FROM ${name} ORDER BY ${id}`;
    const [rows, copied] = [await dialect.query("shop", select), await dialect.query("copy", select)];
    compareCopy(table, { rows, copied });
    return rows.length;
  }

  private async execute(statements: readonly string[], session = this.session!): Promise<void> {
    this.trace.push(...statements);
    for (const statement of statements) {
      await session.query(statement).catch((cause: Error) => {
        throw new Error(`The application's statement has failed: ${cause.message}: ${statement.slice(0, 200)}`, {
          cause,
        });
      });
    }
  }
}
