// The real planner and tasks without a cluster. The seed decides which partition is read next, and when a task flushes or restarts.
// Each view also runs in two shared graphs, one in memory and one on a store, which read the same topics and are built while those
// change. A shared view runs as the single task that stored views of earlier releases have.
import { partitionOfKey, type SeededRandom } from "@moldau/base";
import type { Row } from "@moldau/rows";
import {
  applyCommand,
  EMPTY_CATALOG,
  FunctionRegistry,
  type Materialization,
  parseStatement,
  type PersistentQuery,
} from "@moldau/sql";
import { memoryPorts, prepare, topologyOf, type TopologyOptions } from "@moldau/sql-engine";
import { MemoryStore } from "@moldau/state-store";
import {
  type InputRecord,
  type OutputRecord,
  type ReadOnlyKeyValueStore,
  type SubtopologyPlan,
  type Task,
  toBytes,
} from "@moldau/topology";
import { LocalGraph } from "../../../../../libs/sql/sql-engine/src/testing/local-graph";
import { type Database, rowsOf } from "./oracle";
import type { Observed, Sighting, Subject, Table, TextRows, Write } from "./subject";
import { rowsOfTopic, textOf } from "./text-rows";

interface Worker {
  readonly view: string;
  readonly subtopology: SubtopologyPlan;
  readonly partition: number;
  readonly offsets: Map<string, number>;
  task?: Task | undefined;
  /** Whether it may hold changes that it has not flushed. */
  isDirty: boolean;
  /** A slow task lets the later changes of a row overtake it through other tasks. */
  readonly isSlow: boolean;
}

const functions = new FunctionRegistry();
/** A step passes about two rows of a table, so that even the small tables of the model change while a view is built. */
const SHORT_STEPS = { rowsInStep: 64 };

export class InMemory implements Subject {
  readonly patienceMs = 0;
  /** Changes of tables, and all records including those of changelogs and repartition topics. */
  readonly counts = { changes: 0, records: 0 };
  readonly unmarkedTables = new Set<string>();
  private readonly seen: Sighting[] = [];
  /** The views that read only tables with marks. A graph reads other views from the topics of their tasks, which ignore commits. */
  private readonly marked = new Set<string>();
  private catalog = EMPTY_CATALOG;
  private readonly ports = memoryPorts();
  private readonly logs = new Map<string, InputRecord[][]>();
  private readonly views = new Map<string, { materialization: Materialization; reports: string[] }>();
  private workers: Worker[] = [];
  readonly graphs = {
    "graph in memory": new LocalGraph("memory", (topic) => this.logs.get(topic)!, SHORT_STEPS),
    "graph on a store": new LocalGraph("store", (topic) => this.logs.get(topic)!, SHORT_STEPS),
  };

  /** A task takes up to `batchMax` records at a time. `isWatched` records every state, which suits only small tables. */
  constructor(
    private readonly database: Database,
    private readonly random: SeededRandom,
    private readonly batchMax = 4,
    private readonly isWatched = true,
  ) {}

  async capture(tables: readonly Table[]): Promise<void> {
    const mayBeSplit = this.random.chance(0.5);
    for (const table of tables) {
      const { name, key } = table;
      const columns = table.columns.replace(new RegExp(`\\b(?:${key.join("|")}) INT\\b`, "g"), "$& PRIMARY KEY");
      const partitions = mayBeSplit ? this.random.pick([1, 2]) : 1;
      if (partitions > 1) this.unmarkedTables.add(name);
      await this.run(
        `CREATE TABLE ${name} (${columns}) WITH (kafka_topic='${name}', partitions=${partitions}, change_format='debezium')`,
      );
      this.addTopic(name, partitions);
      await this.publish(table, "r", `SELECT * FROM ${name}`);
    }
  }

  async create(name: string, select: string, partitions: number | undefined): Promise<void> {
    const warnings: string[] = [];
    const text = `CREATE VIEW ${name} ${partitions ? `WITH (partitions=${partitions})` : ""} AS ${select}`;
    const query = (await this.run(text, warnings))!;
    this.addTopic(name, query.sink.partitions);
    const isJustified = (warning: string) =>
      !query.sink.view!.isShared && warning.includes("a part of a database transaction");
    await this.launch(
      query,
      warnings.filter((warning) => !isJustified(warning)),
    );
  }

  async replace(name: string, select: string): Promise<void> {
    await this.crash();
    this.drop(name);
    await this.launch(
      (await this.run(`CREATE OR REPLACE VIEW ${name} WITH (kafka_topic='${name}') AS ${select}`))!,
      [],
    );
  }

  private async launch(query: PersistentQuery, reports: string[]): Promise<void> {
    const { name } = query.sink;
    if (query.sink.view!.isShared && query.sources.every(({ view }) => !view)) this.marked.add(name);
    const options: TopologyOptions = { functions, log: ({ message }) => void reports.push(message) };
    const { topology, materialization } = topologyOf(query, options);
    for (const graph of Object.values(this.graphs)) graph.add(query, options);
    const plan = topology.plan(query.id);
    await Promise.all(plan.prepareSerdes());
    this.views.set(name, { materialization: materialization!, reports });
    const changelogs = plan.subtopologies.flatMap(({ stores }) => stores.map(({ changelog }) => changelog!));
    for (const topic of [...plan.repartitionTopics, ...changelogs]) this.addTopic(topic.name, query.sink.partitions);
    for (const subtopology of plan.subtopologies) {
      const count = Math.max(...subtopology.sourceTopics.map((topic) => this.logs.get(topic)!.length));
      for (let partition = 0; partition < count; partition++)
        this.workers.push({
          view: name,
          subtopology,
          partition,
          offsets: new Map(),
          isDirty: true,
          isSlow: partition > 0 && this.random.chance(0.4),
        });
    }
  }

  /** Frees the memory of a view that nothing reads. */
  drop(name: string): void {
    this.workers = this.workers.filter(({ view }) => view !== name);
    for (const graph of Object.values(this.graphs)) graph.remove(name);
    for (const topic of this.logs.keys()) if (topic.includes(`_${name}_`)) this.logs.delete(topic);
  }

  async write(writes: readonly Write[]): Promise<void> {
    for (const { table, sql } of writes) {
      if (sql[0] !== "T") await this.publish(table, { I: "c", U: "u", D: "d" }[sql[0]!]!, `${sql} RETURNING *`);
      else if (this.unmarkedTables.has(table.name))
        await this.publish(table, "d", `DELETE FROM ${table.name} RETURNING *`);
      else {
        await this.database.query(sql);
        this.append({ topic: table.name, partition: 0, key: null, value: '{"op":"t"}', timestampMs: 0, headers: [] });
      }
    }
    if (!this.isWatched) return;
    // A graph commits after some transactions, and only reads others.
    for (const [reader, graph] of Object.entries(this.graphs)) {
      if (this.counts.changes % 3 !== 0) await graph.read();
      else
        for (const name of await graph.commit(Date.now(), this.random.pick([0, 1, 2]))) this.look(reader, graph, name);
    }
  }

  private look(reader: string, graph: LocalGraph, name: string): void {
    if (!this.marked.has(name)) return;
    const { columns } = this.catalog.sources.get(name)!;
    const rows = graph.rowsOf(name).map((row) => textOf(columns, row));
    this.seen.push({ reader: `the ${reader} of ${name}`, results: { [name]: rows } });
  }

  /** There are no transactions to abort here, so each task commits first. */
  async crash(): Promise<void> {
    for (let rounds = this.random.below(4); rounds > 0; rounds--) this.round();
    for (const worker of this.workers) {
      worker.task?.flush(0);
      worker.task?.close();
      [worker.task, worker.isDirty] = [undefined, true];
    }
  }

  catchUp(): void {
    while (this.round());
  }

  async observe(name: string): Promise<Observed> {
    this.catchUp();
    const { columns } = this.catalog.sources.get(name)!;
    const results: Record<string, TextRows> = this.resultsOf(name);
    for (const [reader, graph] of Object.entries(this.graphs)) {
      await graph.commit();
      if (this.isWatched) this.look(reader, graph, name);
      results[reader] = graph.rowsOf(name).map((row) => textOf(columns, row));
    }
    const faults = Object.values(this.graphs).flatMap((graph) =>
      graph.faultsOf(name).map((each) => JSON.stringify(each)),
    );
    return { results, reports: [...this.views.get(name)!.reports, ...faults] };
  }

  async sightings(): Promise<Sighting[]> {
    return this.seen;
  }

  private resultsOf(name: string): Record<"topic" | "store", TextRows> {
    const { columns } = this.catalog.sources.get(name)!;
    const { materialization } = this.views.get(name)!;
    const store = this.workers
      .filter(
        ({ view, subtopology }) =>
          view === name && subtopology.stores.some((each) => each.name === materialization.store),
      )
      .flatMap(({ task }) => [...(task!.view(materialization.store) as ReadOnlyKeyValueStore<Row, unknown>).all()])
      .map(({ key, value }) => textOf(columns, materialization.rowOf(key, value, 0)!));
    return { topic: rowsOfTopic(columns, this.logs.get(name)!.flat()), store };
  }

  async close(): Promise<void> {
    for (const { task } of this.workers) task?.close();
  }

  /** Returns whether any work was left. */
  private round(): boolean {
    const { random } = this;
    let isBusy = false;
    for (const worker of this.workers) {
      const task = (worker.task ??= this.start(worker));
      for (const topic of worker.subtopology.sourceTopics) {
        const [log = [], from = 0] = [this.logs.get(topic)![worker.partition], worker.offsets.get(topic)];
        const end = log.length;
        if (from === end) continue;
        isBusy = true;
        if (random.chance(worker.isSlow ? 0.95 : 0.4)) continue;
        const records = log.slice(from, Math.min(end, from + 1 + random.below(this.batchMax)));
        worker.offsets.set(topic, from + records.length);
        task.add(topic, records);
        while (task.process(records.length, 0) > 0) worker.isDirty = true;
      }
      isBusy ||= worker.isDirty;
      if (!worker.isDirty || random.chance(0.5)) continue;
      task.flush(0);
      worker.isDirty = false;
    }
    return isBusy;
  }

  private start({ subtopology, partition }: Worker): Task {
    const stores = new Map(subtopology.stores.map(({ name }) => [name, new MemoryStore()]));
    for (const { name, changelog, restore } of subtopology.stores)
      restore(stores.get(name)!, this.logs.get(changelog!.name)![partition]!);
    const host = {
      store: (name: string) => stores.get(name)!,
      send: (record: OutputRecord) => this.append(record),
      partitionCount: (topic: string) => this.logs.get(topic)!.length,
      wake() {},
    };
    return subtopology.createTask(partition, host, {
      cacheBytesMax: 4 << 20,
      idleMsMax: -1,
      onFailure: () => "fail",
    });
  }

  private async run(text: string, warnings: string[] = []) {
    const session = {
      catalog: this.catalog,
      ports: this.ports,
      functions,
      warn: (message: string) => void warnings.push(message),
    };
    const { catalog, started } = applyCommand(this.catalog, await prepare(parseStatement(text), session));
    this.catalog = catalog;
    return started;
  }

  private async publish({ name: topic, key: names }: Table, op: string, source: string): Promise<void> {
    const sql = `WITH r AS (${source}) SELECT json_build_object(${names.map((name) => `'${name}', ${name}`).join()}), row_to_json(r.*) FROM r`;
    for (const [key, row] of await rowsOf(this.database, sql)) {
      this.counts.changes++;
      this.append({
        topic,
        key: key!,
        value: `{"op":"${op}","after":${op === "d" ? null : row}}`,
        timestampMs: 0,
        headers: [],
      });
    }
  }

  private addTopic(topic: string, partitions: number): void {
    this.logs.set(
      topic,
      Array.from({ length: partitions }, () => []),
    );
  }

  private append({ topic, timestampMs, headers, ...record }: OutputRecord): void {
    const copyOf = (data: OutputRecord["key"]) => (data === null ? null : Buffer.from(toBytes(data)));
    const [logs, key] = [this.logs.get(topic)!, copyOf(record.key)];
    const partition = record.partition ?? partitionOfKey(key!, logs.length);
    const log = logs[partition]!;
    log.push({
      topic,
      partition,
      offset: log.length,
      key,
      value: copyOf(record.value),
      timestampMs,
      headers: [...headers],
    });
    this.counts.records++;
  }
}
