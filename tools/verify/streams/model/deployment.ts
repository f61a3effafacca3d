// The application of a run: its instances, each in a simulated process of its own, and the clients that feed and watch it.
import { setTimeout as delay } from "node:timers/promises";
import { type Admin, createAdmin, createPartitionReaders, createProducer, type Producer } from "@moldau/client";
import { createRegistryClient, schemaSerde } from "@moldau/serdes";
import type { ClientCluster, Owner } from "@moldau/simulation";
import type { Serde, StreamsState, StreamsWarning, Topology } from "@moldau/streams";
import type { ApplicationProcess } from "./application-process";
import type { Written } from "./compare";
import type { Library } from "./library";
import type { Files } from "./memory-directory";
import { INPUTS, partitionOf, type Plan, type Row } from "./plan";
import { COPY_BYTES_MAX, GLOBAL_INPUT, HOP, type Value } from "./topology";

export const APPLICATION = "app";
const UPSTREAM = "upstream";
export const DEAD_LETTERS = "dead";
const WAIT_MS_MAX = 60_000;
/** After all input is committed, only watermarks remain to be passed on. */
const RESULT_WAIT_MS_MAX = 20_000;
/** Small batches let small fetches end anywhere. */
const BACKLOG_BATCH_ROWS = 40;

/** Ends a run early. */
export class Verdict extends Error {
  constructor(
    /** "reported" is a right outcome: the application has stopped with an error after an event that justifies it. */
    readonly kind: "reported" | "stopped" | "stuck" | "wrong-result" | "overdue" | "false-warning",
    message: string,
  ) {
    super(message);
  }
}

export interface Instance {
  readonly owner: Owner;
  readonly process: ApplicationProcess;
  readonly files: Files;
}

/** Runs share the process, and with it the mock registries. */
let registries = 0;

export class Deployment {
  readonly admin: Admin;
  readonly instances = new Set<Instance>();
  /** Copies of state directories, oldest first. */
  readonly backups: Files[] = [];
  /** The topics of `INPUTS` that the topology reads. */
  readonly inputs: readonly string[];
  /** The errors that events have justified: those that end the run, and those after which the instance is started again. */
  readonly justified = { final: new Set<string>(), passing: new Set<string>() };
  /** Each function delivers the requests that the network has held back. */
  readonly delayed: (() => void)[] = [];
  /** The first message with each code. */
  readonly warnings = new Map<StreamsWarning["code"], string>();
  /** Whether a second topology writes an input of the application. */
  readonly isChained: boolean;
  mayRepeat = false;
  topologyVersion = 0;
  /** Over how many partitions the rows of stream "a" are spread. */
  spread: number;
  private producer: Producer;
  private readonly registryUrl = `mock://model-${registries++}`;
  private readonly addedFields: string[] = [];
  private writer: Serde<Value>;
  private started = 0;

  constructor(
    readonly plan: Plan,
    readonly cluster: ClientCluster,
    readonly log: (line: string) => void,
    /** For the instances that start from now on. */
    public library: Library,
  ) {
    const { bootstrap } = cluster;
    this.admin = createAdmin({ bootstrap });
    this.producer = createProducer({ bootstrap, compression: plan.compression });
    this.writer = this.createWriter();
    this.spread = plan.partitions;
    const sources = this.sourceTopics();
    this.isChained = sources.includes(HOP);
    this.inputs = INPUTS.filter((topic) => sources.includes(topic) || (this.isChained && topic === "a"));
    if (this.mixesPartitioners()) this.justified.final.add("NOT_COPARTITIONED");
  }

  async prepare(): Promise<void> {
    const { partitions, pipelines, chunks } = this.plan;
    const limit = { "max.message.bytes": String(COPY_BYTES_MAX) };
    await Promise.all([
      ...[...this.inputs, ...(this.isChained ? [HOP] : [])].map((name) => this.admin.createTopic({ name, partitions })),
      ...[GLOBAL_INPUT, DEAD_LETTERS].map((name) => this.admin.createTopic({ name, partitions: 1 })),
      ...pipelines.map(({ name, kind }) =>
        this.admin.createTopic({ name, partitions: 1, configs: kind === "copy" ? limit : {} }),
      ),
    ]);
    for (const topic of this.inputs) await this.encode(topic, { id: 0, group: "", kind: "plain" });
    await this.writeGlobalTable();
    for (let at = 0; at < chunks[0]!.length; at += BACKLOG_BATCH_ROWS)
      await this.write(chunks[0]!.slice(at, at + BACKLOG_BATCH_ROWS));
  }

  async write(rows: readonly Row[]): Promise<void> {
    const records = [];
    for (const row of rows.filter(({ topic }) => this.inputs.includes(topic))) {
      const { topic, key, kind, timeMs: timestampMs } = row;
      const count = topic === "a" ? this.spread : this.plan.partitions;
      // A partition that was added gets the most frequent key.
      const isMoved = count > this.plan.partitions && key === this.plan.keys[0];
      const partition = isMoved ? count - 1 : partitionOf(row, this.plan, count);
      records.push({
        topic,
        partition,
        key,
        timestampMs,
        value: kind === "tombstone" ? null : await this.encode(topic, row),
      });
    }
    if (records.length > 0) await this.producer.send(records);
  }

  async encode(topic: string, { id, group, kind }: Value): Promise<Uint8Array | string | null> {
    const added = Object.fromEntries(this.addedFields.map((name) => [name, name]));
    return await this.writer.serialize({ id, group, kind, ...added }, { topic, isKey: false });
  }

  /** Replaces the producer by one that knows the current topics. */
  async reconnect(): Promise<void> {
    await Promise.all([this.producer.close(), delay(50)]);
    this.producer = createProducer({ bootstrap: this.cluster.bootstrap, compression: this.plan.compression });
  }

  /** All inputs get one more field from now on. */
  async evolveSchema(): Promise<void> {
    this.addedFields.push(`added${this.addedFields.length}`);
    this.writer = this.createWriter();
    await this.writeGlobalTable();
  }

  /** Starts an instance on a copy of the files. */
  start(from: Files = { tasks: new Map() }): void {
    const { plan, cluster } = this;
    const name = `instance ${++this.started}`;
    const files = structuredClone(from);
    const { storage, upstreamIdleMs, ...shared } = plan.options;
    const part = (applicationId: string, topology: Topology, deadLetterTopic?: string) => {
      const onStateChange = (state: StreamsState) => this.log(`${applicationId} of ${name} is ${state}`);
      const onError = ({ message }: Error) => this.log(`${applicationId} of ${name} has stopped: ${message}`);
      return {
        applicationId,
        topology,
        options: {
          storage,
          upstreamIdleMs,
          deadLetterTopic,
          onStateChange,
          onError,
        },
      };
    };
    const hasDeadLetters = plan.pipelines.some(({ kind }) => kind === "copy");
    const parts = [
      ...(this.isChained ? [part(UPSTREAM, this.library.upstreamTopologyOf(this.inputSerdes()()))] : []),
      part(APPLICATION, this.topology(), hasDeadLetters ? DEAD_LETTERS : undefined),
    ];
    const process = this.library.createProcess(parts, {
      ...shared,
      bootstrap: cluster.bootstrap,
      stateDir: this.library.mount(files),
      onWarning: ({ code, message }) => {
        this.log(`${name} warns ${code}: ${message}`);
        if (!this.warnings.has(code)) this.warnings.set(code, message);
      },
    });
    this.instances.add({ owner: cluster.spawn(() => void process.start()), process, files });
  }

  kill(instance: Instance): Files {
    this.instances.delete(instance);
    this.cluster.kill(instance.owner);
    return instance.files;
  }

  async stop(instance: Instance): Promise<Files> {
    let isClosed = false;
    this.instances.delete(instance);
    this.cluster.time.after(0, () => void instance.process.close().then(() => (isClosed = true)), instance.owner);
    await this.waitUntil(() => (isClosed ? undefined : "an instance does not close"));
    return this.kill(instance);
  }

  stopAll(): Promise<Files[]> {
    // The wait for the first instance would otherwise replace a failed one, whose killed process then never closes.
    this.supervise();
    return Promise.all([...this.instances].map((instance) => this.stop(instance)));
  }

  async whileStopped(work: () => Promise<unknown>): Promise<void> {
    const directories = await this.stopAll();
    await work();
    for (const files of directories) this.start(files);
  }

  /** `problem` returns what is still missing. */
  async waitUntil(
    problem: () => Promise<string | undefined> | string | undefined,
    kind: Verdict["kind"] = "stuck",
  ): Promise<void> {
    for (const startedMs = performance.now(); ;) {
      this.supervise();
      const found = await problem();
      if (found === undefined) return;
      const waitedMs = performance.now() - startedMs;
      if (waitedMs > (kind === "stuck" ? WAIT_MS_MAX : RESULT_WAIT_MS_MAX)) throw new Verdict(kind, found);
      await delay(100 + waitedMs / 5);
    }
  }

  /** Waits until the application has committed all records of its input and repartition topics. */
  async drained(): Promise<void> {
    if (this.isChained) await this.committedAll(UPSTREAM, ["a"]);
    await this.committedAll(APPLICATION, this.sourceTopics());
  }

  private committedAll(groupId: string, names: readonly string[]): Promise<void> {
    return this.waitUntil(async () => {
      const committed = await this.admin.committedOffsets(groupId);
      const topics = await this.admin.describeTopics(names).catch(() => []);
      if (topics.length === 0) return "the internal topics are not created";
      const partitions = topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partition }) => ({ topic: name, partition })),
      );
      const offsets = new Map(committed.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
      const behind = [...(await this.admin.listOffsets(partitions, "latest"))].find(
        ([name, end]) => offsets.get(name) !== end,
      );
      return (
        behind && `${behind[0]} ends at offset ${behind[1]}, but the committed offset is ${offsets.get(behind[0])}`
      );
    });
  }

  async read(topic: string): Promise<Written[]> {
    const isolation = "read_committed";
    const [end] = (await this.admin.listOffsets([{ topic, partition: 0 }], "latest", { isolation })).values();
    const readers = createPartitionReaders({ bootstrap: this.cluster.bootstrap, isolation, onReadable() {} });
    const reader = readers.open({ topic, partition: 0, offset: 0 });
    const written: Written[] = [];
    const textOf = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? Buffer.from("null")).toString();
    for (; reader.position < end!; await delay(10)) {
      for (const { key, value } of reader.read(100_000))
        written.push([textOf(key), topic === DEAD_LETTERS ? null : (JSON.parse(textOf(value)) as Written[1])]);
    }
    await readers.close();
    return written;
  }

  /** Ends the run, or replaces the instance, if one has stopped with an error. */
  supervise(): void {
    for (const instance of [...this.instances]) {
      const failed = instance.process.topologies.find(({ state }) => state === "ERROR");
      if (failed === undefined) continue;
      const { code = "", message } = failed.status().error as Error & { code?: string };
      if (this.justified.passing.has(code)) this.start(this.kill(instance));
      else if (this.justified.final.has(code)) throw new Verdict("reported", code);
      else throw new Verdict("stopped", `${code} ${message}`);
    }
  }

  private topology(): Topology {
    return this.library.topologyOf(this.plan, this.topologyVersion, this.inputSerdes());
  }

  private inputSerdes(): () => Serde<Value> {
    const registry = createRegistryClient({ url: this.registryUrl });
    return () => schemaSerde<Value>(registry) as Serde<Value>;
  }

  /** Whether topics of different partitioners are joined. A response of a foreign-key join goes where its row is. */
  private mixesPartitioners(): boolean {
    const { copartitionGroups, repartitionTopics } = this.topology().plan(APPLICATION);
    const isCrc = (topic: string) => this.plan.crcInputs.some((each) => each === topic);
    const isMurmur2 = (topic: string) =>
      !isCrc(topic) && !repartitionTopics.some(({ name, hasPartitioner }) => name === topic && hasPartitioner);
    return copartitionGroups.some((topics) => topics.some(isCrc) && topics.some(isMurmur2));
  }

  private sourceTopics(): string[] {
    return this.topology()
      .plan(APPLICATION)
      .subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
  }

  private createWriter(): Serde<Value> {
    const texts = ["group", "kind", ...this.addedFields].map((name) => ({ name, type: "string", default: "" }));
    const schema = JSON.stringify({ type: "record", name: "Row", fields: [{ name: "id", type: "int" }, ...texts] });
    return schemaSerde<Value>(createRegistryClient({ url: this.registryUrl }), {
      schema: { schemaType: "AVRO", schema },
    }) as Serde<Value>;
  }

  private async writeGlobalTable(): Promise<void> {
    const records = this.plan.keys.map(async (key, index) => {
      return {
        topic: GLOBAL_INPUT,
        key,
        value: await this.encode(GLOBAL_INPUT, { id: -1 - index, group: key, kind: "plain" }),
      };
    });
    await this.producer.send(await Promise.all(records));
  }
}
