// One seed. Each table must equal its copy, unless the connector has named the table after a migration. The operator then
// takes an incremental snapshot into an empty copy, which must equal the table too.
import assert from "node:assert/strict";
import { formatJson, type SinkRecord, type SourceConnector, type SourceRecord, testSink } from "@moldau/connect";
import { CaptureTask, tableOf } from "./capture-task";
import { checkRepeats, compacted, compactedKeys, compareCopy, type Excuses, isIncremental } from "./compare";
import { FORMATS, throughConverter } from "./converters";
import type { Focus } from "./focuses";
import type { Subject } from "./load-subject";
import { type ColumnType, type Config, createTable, type Dialect, Dice, type Table } from "./schema";
import { Workload } from "./workload";

const STEPS = 24;
const FOCUSED_STEPS = 10;
/** A running PostgreSQL task publishes new tables and reviews the catalog at this interval. */
const REVIEW_MS = 30_000;
const RACING_UPDATES = 25;
const NAMED_TABLE = /connect snapshot \S+ \w+\.([a-z\d]+)/;
const SURPLUS = /but its copies keep their rows|rows that the table no longer has/;
/** To the connector, a partition with a topic of its own is a table, whose copy may outlive it. */
const DROPPED_PARTITION = /^public\.([a-z\d]+)_p\d+ was dropped/;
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
}

export class Scenario {
  readonly trace: string[] = [];
  readonly totals = { equal: 0, reported: 0, needless: 0, rows: 0 };
  private readonly dialect: Dialect;
  private readonly dice: Dice;
  private readonly workload: Workload;
  private readonly config: Config;
  private readonly task: CaptureTask;
  private readonly format: (typeof FORMATS)[number];
  /** PostgreSQL's publication, or MySQL's binlog_row_metadata. `partial` has a column list and a row filter. */
  private readonly setting: "all_tables" | "filtered" | "partial" | "MINIMAL" | "FULL";
  private readonly isViaRoot: boolean | undefined;
  /** Only the values are those of a capture, because the worker's part is missing. */
  private readonly isCapture: boolean;
  private marks = 0;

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
    this.setting = release ? settings[0] : (focus?.publication ?? orDefault(dice.pick(settings), settings[1]));
    // The keys that the release wrote for a timestamp differ between its snapshot and its stream.
    const key = dialect.types.key.filter(([sql]) => !release || sql !== "timestamp(3)");
    const traits = this.setting === "partial" || release || focus ? [focus?.trait ?? "plain"] : dialect.traits;
    const focused = (all: readonly ColumnType[]) => {
      const matching = all.filter((type) => focus?.types?.test(type.join()));
      return matching.length > 0 ? matching : all;
    };
    this.isCapture = focus ? Boolean(focus.isCapture) : dialect.isPostgres && !release && seed % 4 === 3;
    const exact = this.isCapture ? dialect.captureTypes! : [];
    const types = { ...dialect.types, key: focused(key), all: focused([...dialect.types.all, ...exact, ...exact]) };
    this.isViaRoot = focus ? focus.isViaRoot : dialect.isPostgres && !release && orDefault(dice.oneIn(3), false);
    this.workload = new Workload(
      { ...dialect, traits, publishesAllTables: this.setting === "all_tables", types },
      dice,
    );
    this.config = {
      ...dialect.sourceConfig,
      ...((this.setting === "all_tables" || !dialect.isPostgres) && dialect.administrator),
      "topic.prefix": "p",
      "table.exclude.list": ".*ghost.*",
      ...orDefault<Config>({ "skipped.operations": "none", "incremental.snapshot.chunk.size": 4 }, {}),
      ...(this.isCapture && { capture: true }),
      ...(this.isViaRoot && { "publish.via.partition.root": true }),
      ...(this.setting === "all_tables" && { "publication.autocreate.mode": "all_tables" }),
    };
    const isExactlyOnce = orDefault(!dice.oneIn(3), false);
    this.task = new CaptureTask(this.sourceOf(release ?? subject), this.config, isExactlyOnce);
    this.trace.push(`-- ${this.format}, ${this.setting}, ${isExactlyOnce ? "exactly" : "at least"} once`);
  }

  async run(): Promise<void> {
    const { task, workload, totals } = this;
    try {
      await this.setUp();
      if (this.options.focus) await this.runFocused(this.options.focus);
      else for (let step = 0; step < STEPS; step++) await this.step();
      await this.catchUp();
      await this.review();
      checkRepeats(task.records, task.replays);
      // No table joins a focused scenario's publication, so a snapshot would stand in for changes that the stream has lost.
      if (this.options.focus) assert.ok(!task.records.some(isIncremental), "rows were read again without a request");
      for (const warning of task.warnings) assert.ok(this.hasCause(warning), `a warning without a cause: ${warning}`);
      const reported: Table[] = [];
      for (const table of workload.tables) if (await this.judge(table)) reported.push(table);
      totals.reported = reported.length;
      totals.equal = workload.tables.length - reported.length;
      await this.repair(reported.length > 0 ? reported : workload.tables.slice(0, 1));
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

  /** The task keeps running. It reviews the catalog between the two marks. */
  private async review(): Promise<void> {
    this.options.subject.advanceClock(REVIEW_MS);
    await this.catchUp();
    do {
      await this.catchUp();
      await this.task.comparison?.();
    } while (this.task.tables().some(({ state }) => state === "CHECKING"));
  }

  /** Returns whether the table needs a repair. An incident is needless if the copy equals the table without one. */
  private async judge(table: Table): Promise<boolean> {
    const { task, totals, dialect } = this;
    const isOwn = (name: string): boolean => name.replace(/_p\d+$/, "") === `${dialect.namespace}.${table.name}`;
    const has = (kind: string) =>
      [...task.incidents.keys()].some((key) => key.startsWith(kind) && isOwn(key.split(":")[1]!));
    const [isStale, hasSurplus, lacking] = [has("stale-rows"), has("surplus-rows"), this.lackingColumns(table)];
    const lostPartition = task.notices.some((each) => DROPPED_PARTITION.exec(each)?.[1] === table.name);
    const excuses = { lacking, keepsOldRows: hasSurplus || lostPartition };
    assert.equal(
      task.tables().some(({ name, state }) => isOwn(name) && state === "STALE"),
      isStale || hasSurplus,
      `the state of ${table.name}`,
    );
    assert.ok(
      table.mayBeStale || (!isStale && (table.wasTruncated || !hasSurplus)),
      `${table.name} was reported without a reason`,
    );
    const isRight = () =>
      this.compare(table, task.records).then(
        () => true,
        () => false,
      );
    if ((isStale || hasSurplus) && (await isRight())) {
      totals.needless++;
      assert.fail(`${table.name} was reported, although its copy is right`);
    }
    if (!isStale && !lacking.includes(table.id)) {
      // The copy has the table's last columns, which events from before a migration may not fit.
      await this.compare(table, task.records, excuses).catch(async (error: Error) => {
        if (error.name !== "DataError" || !table.mayBeStale) throw error;
        if (!excuses.keepsOldRows)
          await this.compare(table, compacted(this.recordsOf(table.name, task.records)), excuses);
      });
    }
    return isStale || excuses.keepsOldRows || lacking.length > 0;
  }

  /** `verify` must find no difference between the events of a snapshot and the copy that equals their table. */
  private async verify({ name }: Table, all: readonly SourceRecord[]): Promise<void> {
    const { debeziumSink } = this.options.subject;
    const records = compacted(this.recordsOf(name, all)) as SinkRecord[];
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

  /** `run` checks the causes of the warnings that excuse something. */
  private hasCause(warning: string): boolean {
    const hasRun = (statement: string) => this.trace.some((line) => new RegExp(`^(${statement})\\b`).test(line));
    if (warning.startsWith(".*ghost.* in table.exclude.list matches no table")) return true;
    if (/generated columns? .*left out/.test(warning)) return !this.isCapture && hasRun("CREATE TABLE .* STORED");
    const incomplete = /^Some events of \w+\.([a-z\d]+)\w* have a placeholder/.exec(warning)?.[1];
    if (incomplete && warning.includes("deferrable key"))
      return (
        hasRun(`CREATE TABLE ${incomplete} .* DEFERRABLE`) &&
        hasRun(`ALTER TABLE ${incomplete}\\w* (DROP COLUMN|ALTER .* TYPE)`)
      );
    if (incomplete) return hasRun(`UPDATE ${incomplete}`) && hasRun(".*generate_series");
    const migrated = /^(?:Changed rows|The key(?: or the query)?) of \w+\.([a-z\d]+)/.exec(warning)?.[1];
    if (migrated) return hasRun(`DROP TABLE ${migrated}(_p\\d+)?|ALTER TABLE ${migrated} RENAME`);
    return [NAMED_TABLE, SURPLUS].some((pattern) => pattern.test(warning));
  }

  /** A status that names a new column excuses only that column, and only while no row has it. */
  private lackingColumns(table: Table): string[] {
    const { records } = this.task;
    const announced = this.task
      .tables()
      .flatMap(({ detail = "" }) => /new columns: (.*)\./.exec(detail)?.[1]!.split(", ") ?? []);
    const rows = records.map((record) => (record.value as { after?: object } | null)?.after ?? {});
    return this.workload.namesOf(table).filter((name) => announced.includes(name) && !rows.some((row) => name in row));
  }

  /** Through the root, a partition has a topic of its own only while it is detached. */
  private recordsOf(name: string, all: readonly SourceRecord[]): SourceRecord[] {
    return all.filter((record) => (this.isViaRoot ? record.topic.endsWith(`.${name}`) : tableOf(record) === name));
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
    if (kind === 8 && dice.oneIn(2) && this.setting !== "filtered" && this.setting !== "partial")
      return this.execute(workload.newTable());
    if (kind < 16 || this.setting === "partial" || this.options.release || this.options.focus)
      return this.execute(workload.transaction());
    // The snapshot's locks would block the migration for ever, because nothing takes its records meanwhile.
    if (task.isInSnapshot || task.holdsSnapshot) await this.crash();
    await this.execute(workload.migration());
  }

  /** It shares the publication, and captures fewer tables. */
  private async startSecondConnector(): Promise<void> {
    this.trace.push("-- second connector");
    const other = new CaptureTask(
      this.task.source,
      { ...this.config, "slot.name": `other${this.trace.length}`, "table.exclude.list": "public.t.*" },
      false,
    );
    await other.step({ stores: false }).finally(() => other.crash());
  }

  private async repair(tables: readonly Table[]): Promise<void> {
    const { task, dice } = this;
    const start = task.records.length;
    this.trace.push(`-- incremental snapshot of ${tables.map(({ name }) => name).join()}`);
    await task.signal({
      type: "execute-snapshot",
      data: { "data-collections": tables.map(({ name }) => `${this.dialect.namespace}.${name}(_p.*)?`) },
    });
    await this.mark();
    while (!task.hasIncrementalWork) await task.step({ stores: true });
    if (dice.oneIn(2)) await this.race(tables);
    for (let rounds = 0; rounds < 3; rounds++) {
      await this.execute(this.workload.transaction());
      await this.read();
      if (dice.oneIn(8)) await this.crash();
    }
    await this.catchUp();
    // The stream can show a migration after the snapshot has begun. A comparison then ends the incident.
    for (let rounds = 0; rounds < 3 && task.incidents.size > 0; rounds++) {
      await task.comparison?.();
      await this.catchUp();
    }
    for (const { name } of tables)
      assert.ok(
        !task.incidents.has(`stale-rows:${this.dialect.namespace}.${name}`),
        `the incident of ${name} outlasts its repair`,
      );
    for (const table of tables)
      await this.compare(
        { ...table, columns: table.columns.map((each) => ({ ...each, isAdded: false })) },
        task.records.slice(start),
      );
    await this.verify(tables[0]!, task.records.slice(start));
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

  private async compare(
    table: Table,
    all: readonly SourceRecord[],
    { lacking = [], keepsOldRows = false }: Partial<Excuses> = {},
  ): Promise<void> {
    const { dialect } = this;
    const { name } = table;
    const records = this.recordsOf(name, all);
    await dialect.query(
      "copy",
      `DROP TABLE IF EXISTS ${name}; ${createTable({ ...table, columns: table.columns.filter((each) => !each.isAdded && !lacking.includes(each.name)) }, { generates: dialect.isPostgres && !this.isCapture })}`,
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
    compareCopy(table, { rows: expected, copied, lacking, keepsOldRows });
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
    const id = await this.mark();
    while (!task.hasMark(id) || task.hasIncrementalWork) await task.step({ stores: true });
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
