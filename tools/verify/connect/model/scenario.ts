// One seed. Each table must equal its copy, whatever the connector has reported. The operator then takes an incremental
// snapshot into an empty copy, which must equal the table too.
import assert from "node:assert/strict";
import { formatJson, type SinkRecord, type SourceConnector, type SourceRecord, testSink } from "@moldau/connect";
import { CaptureTask } from "./capture-task";
import { checkRepeats, compacted, compactedKeys, compareCopy, isIncremental } from "./compare";
import { FORMATS, throughConverter } from "./converters";
import type { Focus } from "./focuses";
import type { Subject } from "./load-subject";
import { type ColumnType, type Config, createTable, type Dialect, Dice, LOSSES, type Table } from "./schema";
import { Workload } from "./workload";

const STEPS = 24;
const FOCUSED_STEPS = 10;
/** A running PostgreSQL task publishes new tables and reviews the catalog at this interval. */
const REVIEW_MS = 30_000;
/** Replacing a server takes as long as several seeds, which a brief run spares. */
const FIRST_SEED_WITH_LOSS = 10;
const RACING_UPDATES = 25;
/** The marks after which the connector must have repaired all tables. */
const SETTLING_MARKS_MAX = 500;
const SINK = {
  "insert.mode": "upsert",
  "pk.mode": "record_key",
  "delete.enabled": true,
  "truncate.enabled": true,
  "auto.evolve": true,
};

export interface Options {
  readonly dialect: Dialect;
  readonly subject: Subject;
  /** It starts the capture, and `subject` continues from its offsets. */
  readonly release?: Subject | undefined;
  readonly focus?: Focus | undefined;
  /** The database loses commits in every seed, and not only in every fifth. */
  readonly losesCommits?: boolean | undefined;
}

export class Scenario {
  readonly trace: string[] = [];
  readonly totals = { equal: 0, repaired: 0, rows: 0 };
  private readonly dialect: Dialect;
  private readonly dice: Dice;
  private readonly workload: Workload;
  private readonly config: Config;
  private readonly task: CaptureTask;
  private readonly format: (typeof FORMATS)[number];
  /** PostgreSQL's publication, or MySQL's binlog_row_metadata. `partial` has a column list and a row filter. */
  private readonly setting: "all_tables" | "filtered" | "partial" | "MINIMAL" | "FULL";
  private readonly isViaRoot: boolean | undefined;
  private readonly isCapture: boolean;
  private marks = 0;
  private hasLostCommits = false;
  /** The lines of the trace before the connector's first start. */
  private setUpLines = 0;

  constructor(
    private readonly options: Options,
    private readonly seed: number,
  ) {
    const { dialect, subject, release, focus } = options;
    const dice = (this.dice = new Dice(seed));
    this.dialect = dialect;
    const hasDefaults = seed % 2 === 0 || focus?.isEarly;
    const orDefault = <T>(drawn: T, preset: T): T => (hasDefaults ? preset : drawn);
    this.format = orDefault(dice.pick(FORMATS), "Json");
    const settings = dialect.isPostgres
      ? (["all_tables", "all_tables", "filtered", "filtered", "partial"] as const)
      : (["FULL", "MINIMAL", "MINIMAL"] as const);
    this.setting = release ? settings[0] : (focus?.publication ?? orDefault(dice.pick(settings), settings[2]));
    // The keys that the release wrote for a timestamp differ between its snapshot and its stream.
    const key = dialect.types.key.filter(([sql]) => !release || sql !== "timestamp(3)");
    const traits = this.setting === "partial" || release || focus ? [focus?.trait ?? "plain"] : dialect.traits;
    const focused = (all: readonly ColumnType[]) => {
      const matching = all.filter((type) => focus?.types?.test(type.join()));
      return matching.length > 0 ? matching : all;
    };
    // In earlier releases, only a capture repairs its topics.
    this.isCapture = focus ? Boolean(focus.isCapture) : release !== undefined || seed % 4 === 3;
    const exact = (!release && dialect.exactTypes) || [];
    const types = { ...dialect.types, key: focused(key), all: focused([...dialect.types.all, ...exact, ...exact]) };
    this.isViaRoot = focus ? focus.isViaRoot : dialect.isPostgres && !release && orDefault(dice.oneIn(3), false);
    this.workload = new Workload(
      { ...dialect, traits, publishesAllTables: this.setting === "all_tables", types },
      dice,
    );
    this.config = {
      ...dialect.sourceConfig,
      ...(this.setting === "all_tables" && dialect.administrator),
      "topic.prefix": "p",
      ...(this.isCapture && { capture: true }),
      ...(release && dialect.exactKeys),
      ...((!hasDefaults || focus) && { "table.exclude.list": ".*ghost.*" }),
      ...(!hasDefaults && { "incremental.snapshot.chunk.size": 4 }),
      ...(this.isViaRoot && { "publish.via.partition.root": true }),
      ...(dialect.isPostgres &&
        (!hasDefaults || focus || release) && {
          "publication.autocreate.mode": this.setting === "partial" ? "disabled" : this.setting,
        }),
    };
    const isExactlyOnce = orDefault(!dice.oneIn(3), false);
    this.task = new CaptureTask(this.sourceOf(release ?? subject), this.config, isExactlyOnce);
    this.trace.push(`-- ${this.format}, ${this.setting}, ${isExactlyOnce ? "exactly" : "at least"} once`);
  }

  async run(): Promise<void> {
    const { task, workload, totals } = this;
    const losesCommits = this.options.losesCommits ?? (this.seed >= FIRST_SEED_WITH_LOSS && this.seed % 5 === 0);
    const lossStep = losesCommits ? new Dice(-this.seed).below(STEPS) : -1;
    try {
      await this.setUp();
      if (this.options.focus) await this.runFocused(this.options.focus);
      else for (let step = 0; step < STEPS; step++) await (step === lossStep ? this.loseCommits() : this.step());
      await this.catchUp();
      await this.review();
      checkRepeats(task.records, task.replays);
      const { focus } = this.options;
      // A snapshot would stand in for changes that the stream has lost.
      if (focus?.needsNoRepair ?? (focus && !focus.migration))
        assert.ok(!task.records.some(isIncremental), "rows were read again without a cause");
      for (const warning of task.warnings) assert.ok(this.hasCause(warning), `a warning without a cause: ${warning}`);
      assert.deepEqual([...task.incidents.values()], []);
      for (const table of workload.tables) await this.judge(table);
      totals.equal = workload.tables.length;
      await this.snapshot(workload.tables[0]!);
    } finally {
      this.trace.push(...new Set(task.warnings.map((warning) => `-- warning: ${warning}`)));
      await task.crash();
    }
  }

  private async runFocused({ migration, isEarly }: Focus): Promise<void> {
    await this.catchUp();
    // The second mark is in the stream, so the snapshot has released its locks.
    await this.catchUp();
    for (let step = 0; step < FOCUSED_STEPS; step++) await this.step();
    if (!migration || isEarly) return;
    await this.catchUp();
    await this.execute(this.workload.migrationLike(migration));
    if (this.dice.oneIn(2)) await this.execute(this.workload.transaction());
  }

  /** The task keeps running. It reviews the catalog between two marks, and brings a new column to an idle table's topic as much later. */
  private async review(): Promise<void> {
    for (let round = 0; round < 2; round++) {
      this.options.subject.advanceClock(REVIEW_MS);
      await this.catchUp();
      await this.catchUp();
    }
  }

  private async judge(table: Table): Promise<void> {
    const { task, totals, dialect } = this;
    const isOwn = (name: string): boolean => name.replace(/_p\d+$/, "") === `${dialect.namespace}.${table.name}`;
    for (const { name, state } of task.tables()) assert.ok(!isOwn(name) || state === "IN_SYNC", `${name} is ${state}`);
    const wasRepaired = [...task.reported].some((key) => isOwn(key.split(":")[1] ?? ""));
    if (wasRepaired) totals.repaired++;
    const wasMigrated = table.mayBeStale || table.wasTruncated || table.columns.some(({ isAdded }) => isAdded);
    const hasJoined =
      this.trace.findLastIndex((line) => line.startsWith(`CREATE TABLE ${table.name}`)) >= this.setUpLines;
    assert.ok(
      !wasRepaired || wasMigrated || hasJoined || this.hasLostCommits,
      `${table.name} was reported without a reason`,
    );
    // The copy has the table's last columns, which events from before a migration may not fit.
    const readCompacted = () => this.compare(table, compacted(this.recordsOf(table, task.records)));
    if (table.id !== "id") return readCompacted();
    await this.compare(table, task.records).catch((error: Error) => {
      if (error.name !== "DataError" || !table.mayBeStale) throw error;
      return readCompacted();
    });
  }

  /** `verify` must find no difference between the events of a snapshot and the copy that equals their table. */
  private async verify(table: Table, all: readonly SourceRecord[]): Promise<void> {
    const { name } = table;
    const { debeziumSink } = this.options.subject;
    const records = compacted(this.recordsOf(table, all)) as SinkRecord[];
    if (records.length === 0) return;
    const validate: typeof debeziumSink.validate = async (context) => {
      const copy = await debeziumSink.openCopy!(
        context,
        records[0]!,
        Object.keys((records[0]!.value as { after: object }).after),
      );
      const found = new Map<string, readonly unknown[]>();
      for await (const rows of copy.rows()) for (const { key, cells } of rows) found.set(key, cells);
      await copy.close();
      for (const { key, cells } of await copy.rowsOf(records.filter(({ headers }) => !headers?.length)))
        for (const [index, cell] of cells.entries()) assert.equal(found.get(key)?.[index], cell);
    };
    const config = { ...this.dialect.sinkConfig, ...SINK, "table.name.format": name };
    await (await testSink({ ...debeziumSink, validate }, { config })).close();
  }

  private hasCause(warning: string): boolean {
    const hasRun = (statement: string) => this.trace.some((line) => new RegExp(`^(${statement})\\b`).test(line));
    if (warning.startsWith(".*ghost.* in table.exclude.list matches no table")) return true;
    if (/tables are compared with their topics/.test(warning)) return this.hasLostCommits;
    const incomplete = /^Some events of \w+\.([a-z\d]+)\w* have a placeholder/.exec(warning)?.[1];
    if (incomplete && warning.includes("deferrable key"))
      return (
        hasRun(`CREATE TABLE ${incomplete} .* DEFERRABLE`) &&
        hasRun(`ALTER TABLE ${incomplete}\\w* (DROP COLUMN|ALTER .* TYPE)`)
      );
    if (incomplete) return hasRun(`UPDATE ${incomplete}`) && hasRun(".*generate_series");
    // Such a table's stream does not name its key, and after a drop neither does the catalog.
    const keyless = /^\w+\.([a-z\d]+) is not captured, because it has no key/.exec(warning)?.[1];
    if (keyless) return hasRun(`DROP TABLE ${keyless}`) && hasRun("ALTER TABLE \\w+ REPLICA IDENTITY FULL");
    const migrated = /^(?:Changed rows|The key(?: or the query)?) of \w+\.([a-z\d]+)/.exec(warning)?.[1];
    if (migrated) return hasRun(`DROP TABLE ${migrated}(_p\\d+)?|ALTER TABLE ${migrated} RENAME`);
    return false;
  }

  /** Unless the root is published, each partition has a topic, which keeps its rows when the partition is dropped. */
  private recordsOf({ name, trait, secondKey }: Table, all: readonly SourceRecord[]): SourceRecord[] {
    const hasOwnTopic = trait !== "partitioned" || this.isViaRoot;
    const names = hasOwnTopic ? [name] : secondKey!.slice(1).map((value) => `${name}_p${value}`);
    return all.filter(({ topic }) => names.includes(topic.split(".")[2]!));
  }

  private sourceOf(subject: Subject): SourceConnector {
    return this.dialect.isPostgres ? subject.postgresConnector : subject.mysqlSource;
  }

  private async setUp(): Promise<void> {
    const { dialect, workload, task, options } = this;
    await dialect.reset();
    if (!dialect.isPostgres) await this.execute([`SET GLOBAL binlog_row_metadata = ${this.setting}`]);
    await this.execute([
      "CREATE TABLE marks (id int PRIMARY KEY)",
      ...workload.newTable(),
      ...workload.newTable(),
      ...workload.newTable(),
    ]);
    if (this.setting === "partial") {
      const parts = workload.tables.map(
        (table) =>
          `${table.name} (${workload
            .namesOf(table)
            .filter((name) => name !== "secret")
            .join()}) WHERE (id % 3 <> 0)`,
      );
      await this.execute([`CREATE PUBLICATION dbz_publication FOR TABLE marks, ${parts.join()}`]);
    }
    this.setUpLines = this.trace.length;
    if (options.focus?.isEarly) return this.crashBeforeFirstCommit();
    // The release has no barrier at the start of its snapshot.
    const stores = options.release !== undefined || this.dice.oneIn(2);
    await task.step({ stores });
    if (!stores && !task.isExactlyOnce && this.seed % 2 === 0 && !options.focus) await this.crashBeforeFirstCommit();
    if (!options.release) return;
    for (let rounds = this.dice.below(4); rounds > 0; rounds--) await this.read();
    await this.crash();
    task.source = this.sourceOf(options.subject);
  }

  /** The rows of the snapshot stay in Kafka, and the tables change before the next start. */
  private async crashBeforeFirstCommit(): Promise<void> {
    const { task, workload } = this;
    this.trace.push("-- read the snapshot, store nothing");
    while (task.isInSnapshot) await task.step({ stores: false });
    await this.crash();
    if (this.options.focus?.migration) return this.execute(workload.migrationLike(this.options.focus.migration));
    for (let rounds = 0; rounds < 2; rounds++) {
      await this.execute(workload.transaction());
      if (this.setting !== "partial") await this.execute(workload.migration());
    }
  }

  private async step(): Promise<void> {
    const { dice, workload, task, dialect } = this;
    const kind = dice.below(20);
    if (kind < 5) return this.read();
    if (kind === 5) return this.crash();
    if (kind === 6 && dice.oneIn(2)) {
      this.trace.push("-- disconnect");
      task.isDisconnected = task.isRunning;
      return dialect.disconnect();
    }
    if (kind === 9 && this.seed % 3 === 0) {
      this.trace.push("-- half a minute passes");
      this.options.subject.advanceClock(REVIEW_MS);
    }
    if (kind === 7 && !dialect.isPostgres)
      return this.execute([dice.oneIn(4) ? "SET GLOBAL binlog_row_metadata = FULL" : "FLUSH BINARY LOGS"]);
    if (kind === 7 && this.setting === "filtered") return this.startSecondConnector();
    // A table that joins a filtered publication gets a snapshot.
    const mayAddTable = this.setting !== "partial" && !this.options.focus?.needsNoRepair;
    if (kind === 8 && dice.oneIn(2) && mayAddTable) return this.execute(workload.newTable());
    if (kind < 16 || this.setting === "partial" || this.options.release || this.options.focus)
      return this.execute(workload.transaction());
    // The snapshot's locks would block the migration for ever, because nothing takes its records meanwhile.
    if (task.isInSnapshot || task.holdsSnapshot) await this.crash();
    await this.execute(workload.migration());
  }

  /** The task may have read any part of the lost commits, and may have stored any part of that. */
  private async loseCommits(): Promise<void> {
    const { dice, workload, task, dialect } = this;
    const write = async (rounds: number): Promise<void> => {
      for (let round = 0; round < rounds; round++) await this.execute(workload.transaction());
    };
    const loss = dice.pick(LOSSES);
    // An offset names the server's history from the first one on, and an earlier release's never does.
    await this.catchUp();
    const replaceServer = await dialect.prepareLoss(loss, () => write(dice.below(3)));
    this.trace.push("-- the commits from here on are lost");
    await write(1 + dice.below(3));
    // A server that keeps its identity looks as if it had only restarted, unless an offset has the lost commits.
    const needsOffset = loss === "restored disk" || (!dialect.isPostgres && loss !== "failover");
    await (needsOffset && !task.isExactlyOnce ? this.catchUp() : this.read());
    await this.crash();
    this.trace.push(`-- ${loss}`);
    await replaceServer();
    this.hasLostCommits = true;
    task.replays.push(task.records.length);
    await write(dice.pick([0, 1, 10]));
  }

  /** It shares the publication, and captures fewer tables. */
  private async startSecondConnector(): Promise<void> {
    this.trace.push("-- second connector");
    const other = new CaptureTask(
      this.task.source,
      { ...this.config, "slot.name": `other${this.trace.length}`, "table.exclude.list": "public.t.*,.*ghost.*" },
      false,
    );
    await other.step({ stores: false }).finally(() => other.crash());
  }

  private async snapshot(table: Table): Promise<void> {
    const { task, dice } = this;
    const start = task.records.length;
    this.trace.push(`-- incremental snapshot of ${table.name}`);
    await task.signal({
      type: "execute-snapshot",
      data: { "data-collections": [`${this.dialect.namespace}.${table.name}(_p.*)?`] },
    });
    await this.mark();
    do await task.step({ stores: true });
    while (!task.isBusy);
    // The request is stored with the next offset.
    await task.step({ stores: true });
    if (dice.oneIn(2)) await this.race([table]);
    for (let rounds = 0; rounds < 3; rounds++) {
      await this.execute(this.workload.transaction());
      await this.read();
      if (dice.oneIn(8)) await this.crash();
    }
    await this.catchUp();
    assert.deepEqual([...task.incidents.values()], []);
    const columns = table.columns.map((each) => ({ ...each, isAdded: false }));
    await this.compare({ ...table, columns }, task.records.slice(start));
    await this.verify(table, task.records.slice(start));
  }

  /** Counts `n` up while chunks are read. No record of a key may be older than the one before it. */
  private async race(tables: readonly Table[]): Promise<void> {
    const { task } = this;
    const [start, end] = [task.records.length, this.marks + 1];
    const updates = tables.map(({ name, id }) => `UPDATE ${name} SET n = n + 1 WHERE ${id} % 3 = 1`).join(";");
    const reading = async (): Promise<void> => {
      while (!task.hasMark(end)) await task.step({ stores: true });
    };
    await Promise.all([reading(), this.execute(Array<string>(RACING_UPDATES).fill(updates)).then(() => this.mark())]);
    const latest = new Map<string, number>();
    for (const { topic, key, value } of task.records.slice(start)) {
      const [row, n] = [topic + formatJson(key), (value as { after?: { n?: number } } | null)?.after?.n];
      if (n === undefined) continue;
      assert.ok(n >= (latest.get(row) ?? 0), `${row} went back to an older state`);
      latest.set(row, n);
    }
  }

  private async compare(table: Table, all: readonly SourceRecord[]): Promise<void> {
    const { dialect } = this;
    const { name } = table;
    const records = this.recordsOf(table, all);
    // A sink adds a column with the first record that has it. Until then, the column must be null.
    const isWritten = (column: string) =>
      records.some(({ value }) => column in ((value as { after?: object } | null)?.after ?? {}));
    const columns = table.columns.flatMap((each) => {
      if (!each.isAdded) return each;
      return isWritten(each.name) ? [] : { ...each, options: "NULL" };
    });
    await dialect.query(
      "copy",
      `DROP TABLE IF EXISTS ${name}; ${createTable({ ...table, columns }, { generates: false })}`,
    );
    const sink = await testSink(
      { ...this.options.subject.debeziumSink, validate: undefined },
      {
        config: { ...dialect.sinkConfig, ...SINK, "table.name.format": name },
      },
    );
    await sink.put(await throughConverter(this.format, records)).finally(() => sink.close());

    const isPartial = this.setting === "partial";
    const rows = await dialect.query(
      "shop",
      `SELECT * FROM ${name}${isPartial ? " WHERE id % 3 <> 0" : ""} ORDER BY ${table.id}`,
    );
    const copied = await dialect.query("copy", `SELECT * FROM ${name} ORDER BY ${table.id}`);
    const expected = isPartial ? rows.map((row) => ({ ...row, secret: null })) : rows;
    compareCopy(table, { rows: expected, copied });
    assert.equal(compactedKeys(records), copied.length, `the compacted topic of ${name} has other keys than the table`);
    this.totals.rows += rows.length;
  }

  /** Takes some records. The mark ensures that there are any. */
  private async read(): Promise<void> {
    const [id, count, stored] = [
      await this.mark(),
      1 + this.dice.below(this.dice.oneIn(3) ? 60 : 5),
      this.dice.below(60),
    ];
    this.trace.push(`-- read ${count} offsets, store ${stored}`);
    for (let index = 0; index < count && !this.task.hasMark(id); index++)
      await this.task.step({ stores: index < stored && stored % 4 > 0 });
  }

  private async catchUp(): Promise<void> {
    const { task } = this;
    while (task.isInSnapshot) await task.step({ stores: true });
    for (let marks = 0; marks === 0 || task.isBusy; marks++) {
      assert.ok(marks < SETTLING_MARKS_MAX, `the tables do not settle: ${JSON.stringify(task.tables())}`);
      const id = await this.mark();
      while (!task.hasMark(id)) await task.step({ stores: true });
    }
  }

  private async mark(): Promise<number> {
    await this.dialect.query("shop", `INSERT INTO marks VALUES (${++this.marks})`);
    return this.marks;
  }

  private crash(): Promise<void> {
    this.trace.push("-- crash");
    return this.task.crash();
  }

  private async execute(statements: readonly string[]): Promise<void> {
    this.trace.push(...statements);
    for (const statement of statements) await this.dialect.query("shop", statement);
  }
}
