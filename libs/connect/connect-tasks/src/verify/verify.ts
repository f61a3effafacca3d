// Compares a database table with its copy while both change. The copy is the topic of a change capture source, or the table that
// a sink writes from it. Checksums first narrow the comparison to ranges of keys, if both databases support them.
//
// The topic's end offsets are noted before either side is read, and again once the source has captured all changes up to the end
// of the reading. A key without an event between these offsets has not changed on either side, so any difference in it is real.
import { statfs } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { ConfigError, formatJson, type KeyRange, type Position, type TableReader } from "@moldau/connect";
import { incidentKeyOf } from "@moldau/problems";
import type { Verification } from "../api";
import type { Connector } from "../connector/connector";
import { messageOf } from "../connector/failures";
import { partitionName, partitionsOf, type Range, rangesOf, readRanges } from "../connector/topics";
import type { InputOf } from "../messages";
import { isState, OffsetStore } from "../source/offset-store";
import { compareChecksums, type SummedRanges } from "./checksums";
import { canBeRead, checkSink, type Copy, type Sample, TableChangedError, tableCopy, topicCopy } from "./copies";
import { Readers } from "./readers";
import { type Difference, type Entry, type KeyDifference, RowFiles } from "./row-files";

export interface CompareOptions {
  readonly table: TableReader;
  readonly name: string;
  /** Without it, the copy is the topic. */
  readonly sink?: Connector | undefined;
  readonly directory: string;
  readonly readers?: Readers | undefined;
  /** A comparison that no user has requested gives up when it has used half of the free space. */
  readonly sparesDisk?: boolean;
  /** Whether to create the sink's table if the source's is empty, and so has no event from which the sink would. */
  readonly createsTable?: boolean | undefined;
  /** Waits until the source has stored an offset that satisfies `isReached`. */
  untilStored(this: void, isReached: (offset: Position) => boolean): Promise<void>;
  /** Called before either side is read. */
  onRanges?(ranges: readonly Range[]): void;
  /** Called if checksums show that the rows outside these ranges of keys are equal. */
  onUnequalKeys?(ranges: readonly KeyRange[]): void;
  /** Replaces the comparison with the topic, or the sink's table, as it is. */
  copyOf?(sample: Sample): Promise<Copy>;
  readonly onDifference?: (key: string, kind: KeyDifference) => void;
  readonly onDifferences?: (differences: readonly Difference[]) => Promise<void>;
  onProgress(this: void, activity: string, rows: number): void;
}

const POLL_MS = 500;
const STALL_MS = 60_000;
/** After this time, a sink has tried a bad record again, and has resolved its incident if the cause is gone. */
const BLOCKED_MS = 20_000;

/** Returns the options for a comparison outside the source's task. */
export async function optionsOfJob(
  source: Connector,
  { table: name, directory, createsTable }: InputOf<"verify">,
  sink: Connector | undefined,
  readers = new Readers(source),
): Promise<CompareOptions> {
  const { scope } = source;
  return {
    table: await readers.openTable(name),
    readers,
    name,
    sink,
    directory,
    createsTable,
    untilStored: (isReached) => untilCaptured(source, isReached),
    onProgress: (activity, rows) => scope.emit({ type: "progress", text: `${activity}: ${rows} rows` }),
  };
}

export async function compare(source: Connector, options: CompareOptions): Promise<Verification> {
  const { scope, admin, clients, transform } = source;
  const { table, name, readers, untilStored, onProgress } = options;
  // A sink that writes files cannot be read back, so the topic from which they were written stands for them.
  const sink = options.createsTable && options.sink && !canBeRead(options.sink) ? undefined : options.sink;
  const sample = await sampleOf(source, table);
  if (sample === undefined) throw new ConfigError(`${name} has no rows to compare.`);
  const { topic } = sample.transformed;
  const topicRanges = async () => rangesOf(admin, await partitionsOf(admin, topic), "read_uncommitted");
  const caughtUp = async (): Promise<Range[]> => {
    await untilStored(await table.mark());
    if (readers) readers.hasCaughtUp = true;
    return topicRanges();
  };
  const counter = (activity: string) => {
    let total = 0;
    return (rows: number) => onProgress(activity, (total += rows));
  };
  if (sink) checkSink(sink, topic);
  const before = await (readers?.hasCaughtUp ? topicRanges() : caughtUp());
  options.onRanges?.(before);
  if (options.sink) await untilWritten(options.sink, before);
  const copy = await (options.copyOf?.(sample) ??
    (sink ? tableCopy({ source, sink }, sample, { readers }) : topicCopy(source, sample)));
  if (options.createsTable && sample.original === table.example) await copy.create?.();

  const summed = await summedRanges(source, { table, copy }, counter(`Comparing the checksums of ${name}`));
  if (summed) options.onUnequalKeys?.(summed.unequal);
  const found = {
    copy: copy.name,
    columns: copy.columns,
    extraColumns: copy.extraColumns,
    otherTypes: copy.otherTypes,
  };
  const equal = summed?.equalRows ?? 0;
  if (summed?.unequal.length === 0)
    return { ...found, rows: { equal, changing: 0, missing: 0, extra: 0, different: 0 }, differences: [] };

  const files = new RowFiles(options.directory);
  const disk = options.sparesDisk && (await statfs(options.directory));
  const add = async (entries: readonly Entry[]): Promise<void> => {
    await files.add(entries);
    if (disk && files.length > (disk.bavail * disk.frsize) / 2)
      throw new Error("The rows need more than half of the free space in the worker's temporary directory.");
  };
  let count = counter(`Reading ${name}`);
  for await (const records of within(summed?.unequal, (keys) => table.records(keys))) {
    if (records[0] && !isDeepStrictEqual(records[0].valueSchema, sample.original.valueSchema))
      throw new TableChangedError(`${name} was altered during the comparison. Run it again.`);
    const transformed = records.flatMap((record) => transform(record) ?? []);
    if (transformed.some((record) => record.topic !== topic))
      throw new ConfigError(`A transform divides ${name} among several topics, so it cannot be compared.`);
    await add((await copy.rowsOf(transformed)).map((row) => ({ side: "table", ...row })));
    count(records.length);
  }
  count = counter(`Reading ${copy.name}`);
  const entriesIn = (keys?: KeyRange) => copy.entries(before, (place) => files.truncate(place), keys);
  for await (const entries of within(summed?.unequal, entriesIn)) {
    await add(entries);
    count(entries.length);
  }

  const writtenMeanwhile = (await caughtUp()).map((range) => ({
    ...range,
    start: before.find(({ partition }) => partition === range.partition)?.end ?? range.start,
  }));
  count = counter("Reading the latest changes");
  for await (const records of readRanges(clients.consumer, writtenMeanwhile, scope.signal)) {
    await add((await copy.keysOf(records)).map((key) => ({ side: "event", key })));
    count(records.length);
  }
  const { rows, differences } = await files.compare(copy.columns, counter("Comparing"), {
    settle: copy.settle,
    hasOneRowPerKey: sink !== undefined,
    onDifference: options.onDifference,
    onDifferences: options.onDifferences,
  });
  return { ...found, rows: { ...rows, equal: rows.equal + equal }, differences };
}

/** Reads each range in turn. Without ranges, it reads all rows. */
export async function* within<T>(
  ranges: readonly KeyRange[] | undefined,
  read: (keys?: KeyRange) => AsyncIterable<T>,
): AsyncGenerator<T> {
  for (const keys of ranges ?? [undefined]) yield* read(keys);
}

/**
 * Compares the table and the copy by checksums, or returns undefined if that is not possible. A database may lack a
 * function, or reject the other's keys. If the error has another cause, reading the rows reports it.
 */
async function summedRanges(
  { scope }: Connector,
  { table, copy }: { table: TableReader; copy: Copy },
  onRows: (rows: number) => void,
): Promise<SummedRanges | undefined> {
  if (!table.checksums || !copy.checksums) return undefined;
  const sides = { table: table.checksums, copy: copy.checksums, fields: copy.columns };
  return compareChecksums(sides, onRows).catch((error: unknown) => {
    scope.log.debug(`Checksums cannot be used for ${copy.name}. ${messageOf(error)}`);
    return undefined;
  });
}

async function sampleOf({ transform }: Connector, table: TableReader): Promise<Sample | undefined> {
  for await (const records of table.records()) {
    for (const original of records) {
      const transformed = transform(original);
      if (transformed) return { original, transformed };
    }
  }
  const transformed = table.example && transform(table.example);
  return transformed ? { original: table.example, transformed } : undefined;
}

export function untilCaptured(source: Connector, isReached: (offset: Position) => boolean): Promise<void> {
  return untilCaughtUp(source, async () => {
    const offsets = (await new OffsetStore(source).load())
      .list()
      .flatMap((each) => (isState(each) ? [] : [each.offset!]));
    return offsets.some(isReached) ? undefined : formatJson(offsets);
  });
}

export function untilWritten(sink: Connector, ranges: readonly Range[]): Promise<void> {
  const { admin, clients, scope } = sink;
  const beganMs = performance.now();
  return untilCaughtUp(sink, async () => {
    const committed = new Map(
      (await admin.committedOffsets(clients.consumer.groupId)).map((each) => [partitionName(each), each.offset]),
    );
    const left = ranges.map((range) => ({
      ...range,
      start: Math.max(range.start, committed.get(partitionName(range)) ?? 0),
    }));
    // What is left may be only the markers of transactions.
    for await (const _records of readRanges(clients.consumer, left, scope.signal)) {
      if (performance.now() - beganMs > BLOCKED_MS) await throwIfBlocked(sink, left);
      return JSON.stringify(left);
    }
    return undefined;
  });
}

/** Throws if the sink has blocked one of these partitions. Such a sink keeps running, so its status does not show the cause. */
async function throwIfBlocked({ name, admin, common }: Connector, partitions: readonly Range[]): Promise<void> {
  if (!common["errors.isolate.partitions"]) return;
  const keys = partitions.map((each) => incidentKeyOf("blocked-partition", { subject: partitionName(each) }));
  const blocked = (await admin.describeWorkloads({ withIncidents: true }))?.workloads
    .flatMap((each) => (each.kind === "connector" && each.name === name ? each.incidents : []))
    .find(({ key }) => keys.includes(key));
  if (blocked) throw new Error(`${blocked.message} ${blocked.repair}`);
}

/**
 * Waits until `lagging` returns undefined. Until then, it must return the connector's position, and the wait fails if that
 * stands still.
 */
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
