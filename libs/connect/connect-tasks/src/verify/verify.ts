// Compares a table with its copy while both change.
//
// The topic's end is noted before either side is read, and again when the source has written all changes up to the end of
// the reading. A key without an event between the two has not changed on either side, so any difference in it is real.
import type { IncomingRecord } from "@moldau/client";
import { ConfigError, formatJson, type SourceRecord, type TableReader } from "@moldau/connect";
import type { Verification } from "../api";
import { type Connector, openConnector } from "../connector/connector";
import { partitionName, partitionsOf, type Range, rangesOf, readRanges } from "../connector/topics";
import { openTable } from "../jobs/snapshot";
import type { InputOf } from "../messages";
import { isState, OffsetStore } from "../source/offset-store";
import type { Scope } from "../thread/scope";
import { type Sample, tableCopy, topicCopy } from "./copies";
import { RowFiles } from "./row-files";

const POLL_MS = 1000;
const STALL_MS = 60_000;

export async function verify(source: Connector, input: InputOf<"verify">): Promise<Verification> {
  const { scope, admin, clients } = source;
  const table = await openTable(source, input.table);
  const sample = await sampleOf(source, table);
  if (sample === undefined) throw new ConfigError(`${input.table} has no rows to compare.`);
  const { topic } = sample.written;
  const caughtUp = async (): Promise<Range[]> => {
    await untilCaptured(source, table);
    return rangesOf(admin, await partitionsOf(admin, topic), "read_uncommitted");
  };
  const sink = input.sink && (await openConnector(input.sink, scope));
  const copy = await (sink ? tableCopy(sink, sample) : topicCopy(source, sample));
  const before = await caughtUp();
  if (sink) await untilWritten(sink, before);

  const files = new RowFiles(input.directory);
  let count = counter(scope, `Reading ${input.table}`);
  for await (const records of table.records()) {
    const written = await asWritten(source, records);
    if (written.some((record) => record.topic !== topic))
      throw new ConfigError(`A transform divides ${input.table} among several topics, so it cannot be compared.`);
    await files.add((await copy.rowsOf(written)).map((row) => ({ side: "table", ...row })));
    count(records.length);
  }
  count = counter(scope, `Reading ${copy.name}`);
  for await (const entries of copy.entries(before, (place) => files.truncate(place))) {
    await files.add(entries);
    count(entries.length);
  }
  const meanwhile = (await caughtUp()).map((range) => ({
    ...range,
    start: before.find(({ partition }) => partition === range.partition)?.end ?? range.start,
  }));
  count = counter(scope, "Reading the latest changes");
  for await (const records of readRanges(clients.consumer, meanwhile, scope.signal)) {
    await files.add((await copy.keysOf(records)).map((key) => ({ side: "event", key })));
    count(records.length);
  }
  return {
    copy: copy.name,
    columns: copy.columns,
    ...(await files.compare(copy.columns, counter(scope, "Comparing"))),
  };
}

function counter(scope: Scope, activity: string): (rows: number) => void {
  let total = 0;
  return (rows) => scope.emit({ type: "progress", text: `${activity}: ${(total += rows)} rows` });
}

async function sampleOf(source: Connector, table: TableReader): Promise<Sample | undefined> {
  for await (const records of table.records()) {
    const [written] = await asWritten(source, records);
    if (written) return { original: records[0]!, written };
  }
  return undefined;
}

/** The records as a consumer would receive them. */
async function asWritten({ transform, codec }: Connector, records: readonly SourceRecord[]): Promise<IncomingRecord[]> {
  const written: IncomingRecord[] = [];
  for (const record of records.flatMap((each) => transform(each) ?? [])) {
    const { key, value, headers = [] } = await codec.serialize(record);
    written.push({ topic: record.topic, partition: 0, offset: 0, timestampMs: Date.now(), key, value, headers });
  }
  return written;
}

async function untilCaptured(source: Connector, table: TableReader): Promise<void> {
  const isReached = await table.mark();
  await untilCaughtUp(source, async () => {
    const offsets = (await new OffsetStore(source).load())
      .list()
      .flatMap((each) => (isState(each) ? [] : [each.offset!]));
    return offsets.some(isReached) ? undefined : formatJson(offsets);
  });
}

function untilWritten(sink: Connector, ranges: readonly Range[]): Promise<void> {
  const { admin, clients, scope } = sink;
  return untilCaughtUp(sink, async () => {
    const committed = new Map(
      (await admin.committedOffsets(clients.consumer.groupId)).map((each) => [partitionName(each), each.offset]),
    );
    const left = ranges.map((range) => ({
      ...range,
      start: Math.max(range.start, committed.get(partitionName(range)) ?? 0),
    }));
    // What is left may be only the markers of transactions.
    for await (const _records of readRanges(clients.consumer, left, scope.signal)) return JSON.stringify(left);
    return undefined;
  });
}

/** `lagging` returns the connector's position for as long as that is behind. */
async function untilCaughtUp({ name, scope }: Connector, lagging: () => Promise<string | undefined>): Promise<void> {
  const limitMs = STALL_MS + scope.worker.config["offset.flush.interval.ms"];
  scope.emit({ type: "progress", text: `Waiting for the connector ${name} to catch up` });
  let last = { position: "", sinceMs: 0 };
  for (let position = await lagging(); position !== undefined; position = await lagging()) {
    if (position !== last.position) last = { position, sinceMs: performance.now() };
    if (performance.now() - last.sinceMs > limitMs) {
      throw new Error(
        `The connector ${name} is behind, and its offsets have not advanced for ${limitMs / 1000} s. See moldau connect show ${name}.`,
      );
    }
    await scope.sleep(POLL_MS);
  }
}
