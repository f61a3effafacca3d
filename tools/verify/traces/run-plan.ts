// Runs a plan against a cluster, and compares the collector's spans with the clients' records after each event.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { type Admin, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { CompressionTypes, Partitioners } from "kafkajs";
import { type LocalCluster, type Program, until } from "../../support/cluster";
import type { Collector } from "../pipeline/collector";
import { attributeOf } from "../pipeline/spans";
import { kafkaOf, newTrace, type Place, startFlood, startReader, type Stop } from "./clients";
import { type Fault, faultsOf, type Receipt, type Seen, type Written } from "./compare";
import type { Event, Plan } from "./plan";

export interface Setting {
  readonly cluster: LocalCluster;
  readonly collector: Collector;
  launch(args: string[]): Program;
}

type Of<Kind> = Extract<Event, { kind: Kind }>;

const SPANS_MS = 15_000;

/** Returns the faults after the first event that has any, and the number of spans that were compared. */
export async function runPlan(plan: Plan, setting: Setting): Promise<{ faults: Fault[]; spans: number }> {
  await using admin = createAdmin({ bootstrap: setting.cluster.bootstrap });
  const run = new Run(plan, setting, admin);
  // The deliveries of a further record follow every span that the last event may have caused.
  const last: Event[] = [
    { kind: "produce", library: "moldau", isCompressed: false, sampled: [true] },
    { kind: "start", reader: -1, library: "kafkajs", clientId: "last", groupId: "last", fromBeginning: true },
  ];
  try {
    await run.prepare();
    let faults: Fault[] = [];
    for (const event of [...plan.events, ...last]) {
      await run.perform(event);
      if ((faults = await run.judge()).length > 0) break;
    }
    if (faults.length === 0 && !plan.events.some(({ kind }) => kind === "flood")) await run.expectRow();
    return { faults, spans: run.spans.length };
  } finally {
    await run.stop();
  }
}

class Run {
  readonly spans: Seen[] = [];
  private readonly place: Place;
  /** By trace id, which is also the record's value. */
  private readonly records = new Map<string, Written>();
  private readonly receipts = new Map<string, Receipt[]>();
  private readonly readers = new Map<number, { stop: Stop; awaited: Set<string> }>();
  private stopFlood: Stop | undefined;
  private spansRead: number;

  constructor(
    private readonly plan: Plan,
    private readonly setting: Setting,
    private readonly admin: Admin,
  ) {
    const topic = `orders-${randomUUID().slice(0, 8)}`;
    this.place = { bootstrap: setting.cluster.bootstrap, topic, partitions: plan.partitions };
    this.spansRead = setting.collector.spans.length;
  }

  async prepare(): Promise<void> {
    await this.admin.createTopic({ name: this.place.topic, partitions: this.place.partitions });
    await this.admin.commitOffsets(this.groupOf("idle"), this.offsets({ fromBeginning: true }));
  }

  async perform(event: Event): Promise<unknown> {
    switch (event.kind) {
      case "produce":
        return this.produce(event);
      case "start":
        return this.start(event);
      case "stop":
        await this.readers.get(event.reader)?.stop();
        return this.readers.delete(event.reader);
      case "look":
        return this.look(event);
      case "flood":
        return (this.stopFlood = await startFlood(this.place, event));
    }
  }

  async judge(): Promise<Fault[]> {
    await until("the readers have their records", () =>
      [...this.readers.values()].every((each) => each.awaited.size === 0),
    );
    const deadlineMs = performance.now() + SPANS_MS;
    return until("the spans have arrived", () => {
      const all = this.setting.collector.spans;
      for (const span of all.slice(this.spansRead).filter(({ traceId }) => this.receipts.has(traceId))) {
        const attributes = Object.fromEntries(span.attributes?.map(({ key }) => [key, attributeOf(span, key)]) ?? []);
        this.spans.push({ traceId: span.traceId, name: span.name, attributes });
      }
      this.spansRead = all.length;
      const faults = faultsOf(this.place.topic, [...this.records.values()], this.spans);
      const isFinal = faults.every(({ kind }) => !kind.startsWith("missing")) || performance.now() > deadlineMs;
      return isFinal && faults;
    });
  }

  /** `moldau trace` names the group of the last reader. */
  async expectRow(): Promise<void> {
    const traceId = [...this.records.keys()].at(-1)!;
    const output = await this.moldau("trace", "--id", traceId, "--admin", this.setting.cluster.adminUrl);
    assert(output.includes(`deliver to ${this.groupOf("last")}`), output);
  }

  async stop(): Promise<void> {
    await Promise.all([this.stopFlood?.(), ...[...this.readers.values()].map(({ stop }) => stop())]);
  }

  private async produce({ library, isCompressed, sampled }: Of<"produce">): Promise<void> {
    const { bootstrap, topic, partitions } = this.place;
    const ends = this.offsets({ fromBeginning: false });
    const messages = sampled.map((isSampled) => {
      const { traceId, traceparent } = newTrace(isSampled);
      const partition = this.records.size % partitions;
      const receipts: Receipt[] = [];
      this.receipts.set(traceId, receipts);
      this.records.set(traceId, { traceId, isSampled, partition, offset: ends[partition]!.offset++, receipts });
      for (const { awaited } of this.readers.values()) awaited.add(traceId);
      return { topic, partition, value: traceId, headers: { traceparent } };
    });
    if (library === "moldau") {
      await using producer = createProducer({
        bootstrap,
        clientId: "shop",
        compression: isCompressed ? "gzip" : "none",
      });
      await producer.sendAll(messages);
      return;
    }
    const producer = kafkaOf(bootstrap, "shop").producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    await producer.send({ topic, messages, compression: isCompressed ? CompressionTypes.GZIP : CompressionTypes.None });
    await producer.disconnect();
  }

  private async start(event: Of<"start">): Promise<void> {
    const { library, clientId, fromBeginning } = event;
    const groupId = event.groupId && this.groupOf(event.groupId);
    if (groupId) await this.admin.commitOffsets(groupId, this.offsets(event));
    const isAlone = !this.plan.events.some(
      (each) => each !== event && "clientId" in each && each.clientId === clientId,
    );
    const awaited = new Set(fromBeginning ? this.records.keys() : []);
    const stop = await startReader({ ...event, groupId }, this.place, (traceId) => {
      this.receipts.get(traceId)!.push({ clientId, groupId, isIdentifiable: isAlone || library === "moldau" });
      awaited.delete(traceId);
    });
    this.readers.set(event.reader, { stop, awaited });
  }

  private async look({ at }: Of<"look">): Promise<unknown> {
    const { bootstrap, topic } = this.place;
    const group = this.groupOf("idle");
    if (at === "group describe") return this.moldau("group", "describe", group, "--bootstrap", bootstrap.join());
    if (this.records.size === 0) return;
    if (at === "inspecting consumer") {
      await using consumer = createConsumer({ bootstrap, isInspection: true });
      await consumer.assign([{ topic, partition: 0, offset: 0 }]);
      return await until("the first record", async () => (await consumer.poll(500)).length > 0);
    }
    const route = at === "console lag" ? `group?group=${group}` : `record?topic=${topic}&partition=0&offset=0`;
    const response = await fetch(`${this.setting.cluster.adminUrl}/console/api/${route}`);
    return assert(response.ok, await response.text());
  }

  private async moldau(...args: string[]): Promise<string> {
    const program = this.setting.launch(args);
    assert.equal(await program.ended, 0, program.output);
    return program.output;
  }

  private groupOf(name: string): string {
    return `${this.place.topic}-${name}`;
  }

  private offsets({ fromBeginning }: { fromBeginning: boolean }) {
    const { topic, partitions } = this.place;
    const written = fromBeginning ? [] : [...this.records.values()];
    return Array.from({ length: partitions }, (_, partition) => {
      return { topic, partition, offset: written.filter((each) => each.partition === partition).length };
    });
  }
}
