// A catalog whose queries run in memory, for specs. Stores belong to a query's id, so they outlive CREATE OR REPLACE as on a server.
import { partitionOfKey } from "@moldau/base";
import type { Row } from "@moldau/rows";
import {
  applyCommand,
  type ColumnState,
  type Command,
  EMPTY_CATALOG,
  FunctionRegistry,
  type LogEntry,
  materializerOf,
  parseStatement,
  splitScript,
} from "@moldau/sql";
import { MemoryStore } from "@moldau/state-store";
import {
  type InputRecord,
  type OutputRecord,
  type ReadOnlyKeyValueStore,
  type StoreView,
  type Task,
  toBytes,
} from "@moldau/topology";
import {
  failureHandler,
  failurePolicyOf,
  type Materialization,
  memoryPorts,
  prepare,
  recordOfValues,
  type Session,
  sourceCodec,
  topologyOf,
} from "../index";

const functions = new FunctionRegistry();

interface Running {
  readonly task: Task;
  readonly topics: readonly string[];
  readonly materialization: Materialization | undefined;
}

export class Workbench {
  catalog = EMPTY_CATALOG;
  properties: Session["properties"];
  readonly ports = memoryPorts();
  readonly log: LogEntry[] = [];
  readonly columnStates: ColumnState[] = [];
  readonly warnings: string[] = [];
  readonly records: OutputRecord[] = [];
  /** How often a view has interrupted its work. */
  pauses = 0;
  private readonly stores = new Map<string, MemoryStore>();
  private readonly running = new Map<string, Running>();
  private delivered = 0;
  /** While it is set, queries read nothing from the first record of this topic on. */
  heldTopic: RegExp | undefined;

  get session(): Session {
    return {
      catalog: this.catalog,
      ports: this.ports,
      functions,
      properties: this.properties,
      warn: (message) => void this.warnings.push(message),
    };
  }

  async run(script: string): Promise<this> {
    for (const { text } of splitScript(script)) {
      const statement = parseStatement(text);
      if (statement.kind === "insertValues") await this.produce(await recordOfValues(statement, this.session));
      // A server applies what it reads back from the command topic.
      else await this.apply(JSON.parse(JSON.stringify(await prepare(statement, this.session))) as Command);
    }
    return this;
  }

  async produce(record: OutputRecord): Promise<void> {
    this.records.push(record);
    for (; !this.isHeld(this.delivered) && this.delivered < this.records.length; this.delivered++) {
      const input = this.inputAt(this.delivered);
      for (const { task, topics } of this.running.values()) {
        if (!topics.includes(input.topic)) continue;
        task.add(input.topic, [input]);
        while (task.process(1, 0) === 0 && task.queuedBytes(input.topic) > 0) await new Promise(setImmediate);
        this.flush(task, 0);
      }
    }
  }

  /** Runs the timers that are due, in queries whose steps need no repartition topic after them. */
  tick(nowMs: number): void {
    for (const { task } of this.running.values()) {
      task.process(1, nowMs);
      this.flush(task, nowMs);
    }
  }

  private flush(task: Task, nowMs: number): void {
    task.flush(nowMs);
    while (!task.drain(nowMs) && task.nextDeadlineMs() === 0) this.pauses++;
  }

  /** The columns of each record in the topic of a stream or table. */
  async rowsOf(name: string): Promise<Row[]> {
    const source = this.catalog.sources.get(name)!;
    const { read } = sourceCodec(source, this.ports.registry);
    const offsets = [...this.records.keys()].filter((offset) => this.records[offset]!.topic === source.topic);
    return Promise.all(
      offsets.map(async (offset) => (await read(this.inputAt(offset))).row.slice(0, source.columns.length)),
    );
  }

  inputsOf(topic: string): InputRecord[] {
    return this.records.flatMap((record, offset) => (record.topic === topic ? this.inputAt(offset) : []));
  }

  storeOf(name: string): StoreView<Row> {
    const { task, materialization } = this.running.get(materializerOf(this.catalog, name)!.id)!;
    return task.view(materialization!.store) as StoreView<Row>;
  }

  /** What a pull query finds in the store of a table without windows. */
  lookUp(name: string, key: Row): Row | undefined {
    const { task, materialization } = this.running.get(materializerOf(this.catalog, name)!.id)!;
    const stored = (task.view(materialization!.store) as ReadOnlyKeyValueStore<Row, unknown>).get(key);
    const row = stored ? materialization!.rowOf(key, stored, 0) : null;
    return row?.slice(0, this.catalog.sources.get(name)!.columns.length);
  }

  /** One task reads all partitions. */
  private inputAt(offset: number) {
    const { topic, partition, key, value, timestampMs, headers } = this.records[offset]!;
    const bytesOf = (data: typeof key) => (data === null ? null : toBytes(data));
    return {
      topic,
      partition: partition ?? (key === null ? 0 : partitionOfKey(toBytes(key), this.partitionsOf(topic))),
      offset,
      key: bytesOf(key),
      value: bytesOf(value),
      timestampMs,
      headers: [...headers],
    };
  }

  private isHeld(offset: number): boolean {
    return this.heldTopic?.test(this.records[offset]?.topic ?? "") === true;
  }

  private partitionsOf(topic: string): number {
    return this.ports.topics.shapes.get(topic)?.partitions ?? 1;
  }

  async apply(command: Command): Promise<void> {
    const { catalog, started, stopped } = applyCommand(this.catalog, command);
    this.catalog = catalog;
    for (const { id } of stopped) this.running.delete(id);
    if (!started) return;
    const log = (entry: LogEntry) => void this.log.push(entry);
    const onColumn = (state: ColumnState) => void this.columnStates.push(state);
    const { topology, materialization } = topologyOf(started, {
      functions,
      registry: this.ports.registry,
      log,
      onColumn,
      rowsInSlice: 5,
    });
    const plan = topology.plan(started.id, { singleTask: true });
    await Promise.all(plan.prepareSerdes());
    const subtopology = plan.subtopologies[0]!;
    const store = (name: string) => {
      const id = `${started.id}/${name}`;
      if (!this.stores.has(id)) this.stores.set(id, new MemoryStore());
      return this.stores.get(id)!;
    };
    const host = {
      store,
      send: (record: OutputRecord) => void this.records.push(record),
      partitionCount: (topic: string) => this.partitionsOf(topic),
      wake() {},
    };
    const task = subtopology.createTask(0, host, {
      cacheBytesMax: 1 << 20,
      idleMsMax: -1,
      committed: this.running.get(started.id)?.task.positions(),
      onFailure: failureHandler(log, failurePolicyOf(started)),
    });
    this.running.set(started.id, { task, topics: subtopology.sourceTopics, materialization });
  }
}

export const SHOP = `
  CREATE STREAM orders (id INT KEY, item STRING, n INT) WITH (kafka_topic='orders', partitions=2, format='JSON');
  CREATE STREAM returns (id INT KEY, n INT) WITH (kafka_topic='returns', partitions=2, format='JSON');
  CREATE TABLE items (name STRING PRIMARY KEY, price INT, maker INT) WITH (kafka_topic='items', partitions=2, format='JSON');
  CREATE TABLE makers (id INT PRIMARY KEY, city STRING) WITH (kafka_topic='makers', partitions=3, format='JSON');`;

/** The properties that select ksqlDB's dialect. */
export const KSQL = { "moldau.sql.dialect": "ksql" };

/** The properties with which the standard dialect continues after a record that fails. */
export const SKIPPING = { "ksql.fail.on.deserialization.error": "false", "moldau.fail.on.expression.error": "false" };

/** A workbench with the sources of `SHOP`, after a script. */
export function shop(script = "", properties?: Session["properties"]): Promise<Workbench> {
  return Object.assign(new Workbench(), { properties }).run(SHOP + script);
}
