// One query in all engines at the same time, on the same input topics.
import { createConsumer, createTransactionalProducer } from "@moldau/client";
import { until } from "../../../support/cluster";
import { compilerSeconds, cpuSeconds } from "../figures/process";
import type { Cluster, Round } from "../streams/trial";
import type { Engine } from "./engines";
import { type Auction, type Bid, eventAt, EVENTS_PER_MS, type NexmarkEvent, recordOf } from "./events";
import { ExpectedRows } from "./expected-rows";
import type { Query } from "./queries";

const PARTITIONS = 4;
/** The last offset of a partition is a transaction marker. */
const MARKER = 1;
const BUFFERED_RECORDS = 10_000;
/** Enough to reach every partition, also after a repartition. */
const CLOSING_EVENTS = 2_000;
const CLOSING_DELAY_MS = 3_600_000;
/** Enough to include an auction. */
const WAKING_EVENTS = 16;

const partitionsOf = (topic: string) => Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition }));

export class Trial {
  private readonly bids: Bid[] = [];
  private readonly auctions: Auction[] = [];
  private nextIndex = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly engines: readonly Engine[],
    private readonly query: Query,
    private readonly roundEvents: number,
  ) {}

  async start(): Promise<void> {
    const { query, engines } = this;
    for (const suffix of [...query.reads, ...engines.map(({ name }) => name)]) {
      await this.cluster.admin.createTopic({ name: `${query.name}-${suffix}`, partitions: PARTITIONS });
    }
    await Promise.all(engines.map((engine) => engine.start(query)));
  }

  /** The input is one transaction, so the engines get all of it at once and do not wait for the producer. */
  async round(): Promise<Round[]> {
    const events = this.generate(this.roundEvents);
    const timesOf = ({ program: { child } }: Engine) => [cpuSeconds(child.pid!), compilerSeconds(child.pid!)] as const;
    let before: (readonly [number, number])[] = [];
    await this.send(events, () => (before = this.engines.map(timesOf)));
    const inputEnds = await this.cluster.admin.listOffsets(this.inputs, "latest");
    let waiting = this.engines.length;
    // Flink commits offsets only between polls, and an idle poll lasts 10 s, whose checkpoints would count against it.
    const endPoll = async () => (waiting === 1 ? this.send(this.generate(WAKING_EVENTS)) : undefined);
    return Promise.all(
      this.engines.map(async (engine, i) => {
        await this.caughtUp(engine, { inputEnds, meanwhile: engine.name === "flink" ? endPoll : undefined });
        waiting--;
        const [seconds, compiler] = timesOf(engine).map((time, j) => time - before[i]![j]!) as [number, number];
        return { recordsPerCpuSecond: events.length / seconds, compilerShare: compiler / seconds };
      }),
    );
  }

  /**
   * Closes all windows, compares the committed output of each engine with the model, and stops the query.
   * Returns the number of result rows. @throws if a row is wrong, missing or duplicated
   */
  async finish(): Promise<number> {
    const { query } = this;
    const hasWindows = query.flink.includes("window_start");
    const rows = query.model(this.bids, this.auctions);
    if (hasWindows) {
      // The windows of these events stay open.
      this.nextIndex += CLOSING_DELAY_MS * EVENTS_PER_MS;
      await this.send(this.generate(CLOSING_EVENTS));
    }
    for (const engine of this.engines) {
      await this.verify(engine, new ExpectedRows(`${query.name} in ${engine.name}`, query.columns, rows));
    }
    return rows.length;
  }

  private async verify(engine: Engine, expected: ExpectedRows): Promise<void> {
    const consumer = createConsumer({ bootstrap: this.cluster.bootstrap, isolation: "read_committed" });
    const read = async (): Promise<boolean> => {
      const records = await consumer.poll(500, 10_000);
      for (const record of records) expected.take(record);
      return records.length > 0;
    };
    try {
      const output = partitionsOf(`${this.query.name}-${engine.name}`);
      await consumer.assign(output.map((each) => ({ ...each, offset: "earliest" })));
      await this.caughtUp(engine);
      await this.until(engine, "all rows are written", async () => {
        while (expected.missing !== undefined && (await read()));
        return expected.missing === undefined;
      }).catch((error: Error) => {
        throw expected.missing === undefined ? error : new Error(`${error.message}; missing: ${expected.missing}`);
      });
      await engine.stop(this.query);
      while (await read());
    } finally {
      await consumer.close();
    }
  }

  private generate(count: number): NexmarkEvent[] {
    const all = Array.from({ length: count }, () => eventAt(this.nextIndex++));
    const events = all.filter(({ kind }) => this.query.reads.includes(kind));
    for (const event of events) {
      if (event.kind === "bid") this.bids.push(event);
      else this.auctions.push(event);
    }
    return events;
  }

  private async send(events: readonly NexmarkEvent[], beforeCommit?: () => void): Promise<void> {
    const producer = createTransactionalProducer({ bootstrap: this.cluster.bootstrap, transactionalId: "input" });
    // A failed record also fails the commit.
    const listener = { onAcknowledged: () => undefined, onFailed: () => undefined };
    const topics = { bid: `${this.query.name}-bid`, auction: `${this.query.name}-auction` };
    try {
      await producer.beginTransaction();
      for (const [index, event] of events.entries()) {
        const { key, value, timestampMs } = recordOf(event);
        producer.enqueue({ topic: topics[event.kind], key, value, timestampMs }, listener);
        if ((index + 1) % BUFFERED_RECORDS === 0) await producer.flush();
      }
      await producer.flush();
      beforeCommit?.();
      await producer.commitTransaction();
    } finally {
      await producer.close();
    }
  }

  private get inputs() {
    return this.query.reads.flatMap((kind) => partitionsOf(`${this.query.name}-${kind}`));
  }

  /** Waits until the engine has committed its input, or that up to `inputEnds`, and all records of its repartition topics. */
  private async caughtUp(
    engine: Engine,
    { inputEnds, meanwhile }: { inputEnds?: ReadonlyMap<string, number>; meanwhile?: () => Promise<void> } = {},
  ): Promise<void> {
    const { admin } = this.cluster;
    const isCommitted = async (): Promise<boolean> => {
      const groupId = (await admin.listGroups()).find((group) => engine.ownsGroup(group.groupId))?.groupId;
      if (groupId === undefined) return false;
      const internal = (await admin.listTopics())
        .map(({ name }) => name)
        .filter((name) => name.startsWith(groupId) && name.endsWith("-repartition"));
      const sources = [...this.inputs, ...internal.flatMap(partitionsOf)];
      const committed = await admin.committedOffsets(groupId);
      const ends = new Map([...(await admin.listOffsets(sources, "latest")), ...(inputEnds ?? [])]);
      return sources.every(({ topic, partition }) => {
        const position = committed.find((at) => at.topic === topic && at.partition === partition)?.offset ?? 0;
        return position >= ends.get(`${topic}-${partition}`)! - MARKER;
      });
    };
    await this.until(engine, "all input is committed", async () => {
      if (await isCommitted()) return true;
      await meanwhile?.();
      return false;
    });
  }

  private until<T>({ name, program }: Engine, what: string, look: () => Promise<T | false | undefined>): Promise<T> {
    const lookWhileRunning = (): Promise<T | false | undefined> => {
      if (program.exit === undefined) return look();
      throw new Error(`The ${name} process has ended (${program.exit}):\n${program.output}`);
    };
    return until(`${what} (${this.query.name} in ${name})`, lookWhileRunning, { intervalMs: 200 });
  }
}
