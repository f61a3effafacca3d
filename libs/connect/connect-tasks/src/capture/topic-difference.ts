// Finds the rows in which a change capture topic differs from its database table, so that the connector can repair the topic.
//
// The repair writes each of these rows that the table still has. If a differing key's last record is then still older than the
// comparison, the key has no row, and is deleted. This is also correct for a key that does not really differ. The keys can
// therefore be kept in a Bloom filter, and a comparison that has failed can report all keys.
//
// An `Extent` limits what can have changed: new columns, or the rows that refer to certain parents. With one, the table need
// not be compared. A `KeyForm` says whether a record has the table's current primary key, an equivalent one (other bytes for
// the same values), a replaced one, or that of another table (foreign).
//
// Only a capture owns its topics and keeps all their rows. Any other connector deletes a row only if a comparison has succeeded,
// and its repair leaves out what its keys leave out of the stream and the snapshot.
import { isDeepStrictEqual } from "node:util";
import { cachedBySchema, formatJson, type Position, type Schema, type SinkRecord } from "@moldau/connect";
import type { ConnectRecord, Extent, SourceConnector, TableTopics, TopicDifference } from "@moldau/connect";
import { REPLACED_KEY_HEADER } from "@moldau/extensions";
import type { Connector } from "../connector/connector";
import { messageOf, unlessForbidden } from "../connector/failures";
import { partitionsOf, type Range, rangesOf } from "../connector/topics";
import { openQuietly, withComparison } from "../verify/compare-in-task";
import { throughConverters, topicCopy } from "../verify/copies";
import { KeyFilter } from "../verify/hashes";
import type { Entry, KeyDifference } from "../verify/row-files";
import { compare } from "../verify/verify";
import { type KeyForm, keyFormsOf } from "./key-forms";
import { findReferring } from "./referring-rows";
import { type RemovalOptions, removals } from "./removals";

type Known = Parameters<TableTopics["compare"]>[1];

export interface DifferenceOptions extends Known {
  readonly name: string;
  stored(this: void): Position | undefined;
  /** Makes all records so far readable. */
  flush(this: void): Promise<void>;
}

interface Findings extends Pick<TopicDifference, "referring"> {
  /** Undefined stands for all keys. */
  readonly keys: Pick<KeyFilter, "has"> | undefined;
  /** The keys that only the topic has. Without it, they are among `keys`. */
  readonly extraKeys?: Pick<KeyFilter, "has">;
  readonly listedKeys?: TopicDifference["keys"];
  /** The topic at the start of the comparison. */
  readonly ranges: readonly Range[];
  readonly isEqual: boolean;
  readonly hasNewKey: boolean;
  /** Whether the topic has rows that the table lacks. */
  readonly hasSurplus: boolean;
}

type FormOf = (record: SinkRecord) => KeyForm;

async function* noRecords(): AsyncGenerator<never> {
  // There is nothing to remove.
}

const NO_DIFFERENCE: TopicDifference = {
  isEqual: true,
  hasNewKey: false,
  referring: [],
  includes: () => Promise.resolve(false),
  outdatedKeys: noRecords,
  surplusRows: noRecords,
};

const ALL_ROWS: TopicDifference = {
  ...NO_DIFFERENCE,
  isEqual: false,
  referring: undefined,
  includes: () => Promise.resolve(true),
};
/** The other transforms that change a topic choose it by the contents or the time of a record. */
const ROUTERS_BY_NAME = /\.(RegexRouter|ByLogicalTableRouter|ChangeTopicCase)$/;

/** @throws if the topic cannot be compared with the table */
export async function findDifference(
  source: Connector<SourceConnector>,
  options: DifferenceOptions,
): Promise<TopicDifference> {
  const ignored = ignoredKindsOf(source, options);
  // New columns write all rows, while references find only the rows that the topic has.
  const fitsExtent = options.extent?.kind === "references" ? !ignored.has("different") : ignored.size === 0;
  const extent = fitsExtent && allowsExtents(source) ? options.extent : undefined;
  if (extent?.kind === "new-columns" && source.isCapture) return ALL_ROWS;
  if (options.extent?.kind === "references" && options.extent.references.length === 0) return NO_DIFFERENCE;
  const table = await openQuietly(source, options.name);
  await table.close();
  const original = table.example!;
  const routers = source.routersOf(original);
  // The topics of an outbox have messages, which no later change of its table takes back.
  if (routers.some((name) => name.endsWith(".outbox.EventRouter"))) return NO_DIFFERENCE;
  if (extent?.kind === "new-columns") return ALL_ROWS;
  const divider = routers.find((name) => !ROUTERS_BY_NAME.test(name));
  if (divider) throw new Error(`${divider} may divide its rows among several topics.`);
  const example = source.transform(original);
  if (example === null) throw new Error("A transform drops a record with empty values, as a delete event has.");
  if ((example.key ?? null) === null) throw new Error("Its records have no key.");
  const [received] = await throughConverters([example], { source, reader: source });
  const otherWriter = source.isCapture
    ? undefined
    : await otherWriterOf(source, options, { original, example, received: received! });
  const formOf = keyFormsOf(received!.keySchema);
  const find = async (): Promise<Findings> =>
    (extent && (await referringKeys(source, options, extent))) ?? compareKeys(source, options, { formOf, ignored });
  const found = await find().catch(async (error: unknown): Promise<Findings> => {
    const { scope, admin } = source;
    if (scope.isStopping || !source.isCapture) throw error;
    scope.log.warn(`${options.name} could not be compared, so all its rows are written again. ${messageOf(error)}`);
    const ranges = await rangesOf(admin, await partitionsOf(admin, example.topic), "read_uncommitted");
    return { keys: undefined, ranges, isEqual: false, hasNewKey: false, hasSurplus: true };
  });
  const keys = options.includesAll || found.hasNewKey ? undefined : found.keys;
  const ends = new Map(found.ranges.map(({ partition, end }) => [partition, end]));
  const isOld = ({ partition, offset }: SinkRecord): boolean => offset < (ends.get(partition) ?? 0);
  const keepsRows = otherWriter ?? skippedRemovalsOf(source, { isCascade: found.listedKeys !== undefined });
  const deletable = keys && (found.extraKeys ?? keys);
  const remove = async function* (selection: Pick<RemovalOptions, "concerns" | "isSurplus" | "headers">) {
    if (keepsRows) return;
    await options.flush();
    yield* removals(source, { original, example, formOf, ...selection });
  };
  return {
    isEqual: found.isEqual && !options.includesAll,
    hasNewKey: found.hasNewKey,
    remainingRows: source.isCapture ? undefined : remainingRowsOf({ found, keepsRows }),
    keys: keys && found.listedKeys,
    // A row that the topic leaves out can have children whose topic has them.
    referring: ignored.size === 0 ? found.referring : undefined,
    async includes(row) {
      const transformed = keys && source.transform(row);
      if (!transformed) return keys === undefined;
      const key = await receivedKeyOf(source, transformed);
      // A filter can contain a key by chance, and its row would be deleted unless it is written.
      return keys.has(key) || deletable!.has(key);
    },
    outdatedKeys: () =>
      remove({
        concerns: (record) => formOf(record) === "replaced",
        isSurplus: () => true,
        headers: [{ name: REPLACED_KEY_HEADER, value: null }],
      }),
    surplusRows: () => remove({ concerns: (_record, key) => deletable?.has(key) ?? true, isSurplus: isOld }),
  };
}

/** The differences that the connector's keys ask for. */
function ignoredKindsOf({ context }: Connector, { isPartial }: Known): Set<KeyDifference> {
  const skipped = context.config["skipped.operations"] as readonly string[];
  return new Set([
    ...(isPartial ? (["missing"] as const) : []),
    ...(skipped.includes("c") ? (["missing", "deleted"] as const) : []),
    ...(skipped.includes("u") ? (["different"] as const) : []),
  ]);
}

/** An extent finds rows by their primary keys, and a row that is then skipped as a bad record would count as deleted. */
function allowsExtents({ isCapture, context, common }: Connector): boolean {
  return isCapture || (!context.config["message.key.columns"] && common["errors.tolerance"] !== "all");
}

/** Returns why the records of another table or connector could be taken for surplus rows of this table, if they could. */
async function otherWriterOf(
  { admin, name, transform }: Connector,
  { otherTopics = [] }: Known,
  { original, example, received }: Record<"original" | "example" | "received", ConnectRecord>,
): Promise<string | undefined> {
  const { topic } = example;
  const namesTable = received.keySchema?.name !== undefined && example.keySchema?.name === original.keySchema?.name;
  const isConfused = (other: string): boolean =>
    other === original.topic || (!namesTable && transform({ ...original, topic: other })?.topic === topic);
  if (otherTopics.some(isConfused)) return `Other tables share ${topic}, and its keys do not name their tables.`;
  const other = (await unlessForbidden(admin.describeWorkloads()))?.workloads.find(
    (each) => each.kind === "connector" && each.name !== name && each.outputs.includes(topic),
  );
  return other && `The connector ${other.name} also writes to ${topic}.`;
}

/** Returns a reason if the user has chosen to keep removed rows. A comparison of the whole table cannot tell which ones were truncated. */
function skippedRemovalsOf(
  { isCapture, context }: Connector,
  { isCascade }: { isCascade: boolean },
): string | undefined {
  const skipped = isCapture ? "" : (context.properties["skipped.operations"] ?? "");
  const isChosen = (isCascade ? /\bd\b/i : /\b[dt]\b/i).test(skipped);
  return isChosen ? "Because of skipped.operations, they get no delete events." : undefined;
}

function remainingRowsOf({ found, keepsRows }: { found: Findings; keepsRows: string | undefined }): string | undefined {
  if (keepsRows) return found.hasSurplus ? keepsRows : undefined;
  if (!hasExpired(found.ranges)) return undefined;
  return "Rows whose last events have expired get no delete events. A capture keeps those events; see moldau capture adopt.";
}

const hasExpired = (ranges: readonly Range[]): boolean => ranges.some(({ start }) => start > 0);

/** The key as a reader gets it, because a converter may change its form. */
async function receivedKeyOf(source: Connector, { topic, key, keySchema }: ConnectRecord): Promise<string> {
  const [received] = await throughConverters([{ topic, key, keySchema, value: null }], { source, reader: source });
  return formatJson(received!.key);
}

/** Returns undefined if the topic does not show which rows an action has reached. */
function referringKeys(
  source: Connector<SourceConnector>,
  options: DifferenceOptions,
  extent: Extract<Extent, { kind: "references" }>,
): Promise<Findings | undefined> {
  return withComparison(source, options, async ({ table, untilStored }) => {
    const original = table.example!;
    const transformed = source.transform(original)!;
    await untilStored(await table.mark());
    const ranges = await rangesOf(
      source.admin,
      await partitionsOf(source.admin, transformed.topic),
      "read_uncommitted",
    );
    const found = await findReferring(source, { sample: { original, transformed }, ranges, extent });
    if (found === undefined) return undefined;
    const { keys, referring } = found;
    const isEqual = keys.size === 0;
    return { keys, listedKeys: [...keys.values()], referring, ranges, isEqual, hasNewKey: false, hasSurplus: !isEqual };
  });
}

/**
 * A record with an outdated key form is compared under `~FN~KEY`, where F is the first letter of its `KeyForm`, and N numbers
 * its key schema. No JSON text begins with this character.
 */
const OUTDATED = "~";

function compareKeys(
  source: Connector<SourceConnector>,
  options: DifferenceOptions,
  { formOf, ignored }: { formOf: FormOf; ignored: ReadonlySet<KeyDifference> },
): Promise<Findings> {
  return withComparison(source, options, async (inTask) => {
    const [keys, extraKeys] = [new KeyFilter(), new KeyFilter()];
    let ranges: readonly Range[] = [];
    let isEqual = true;
    let hasNewKey = false;
    const schemas: Schema[] = [];
    const numberOf = cachedBySchema((schema: Schema) => {
      const index = schemas.findIndex((each) => isDeepStrictEqual(each, schema));
      return index < 0 ? schemas.push(schema) - 1 : index;
    });
    const entriesOf = (record: SinkRecord, entry: Entry): Entry | Entry[] => {
      const form = formOf(record);
      if (form === "current") return entry;
      if (form === "foreign") return [];
      // Such a record is surplus for as long as it exists, and its row lacks a record with the present key.
      const cells = record.value === null ? undefined : [];
      const own = {
        ...entry,
        key: `${OUTDATED}${form[0]}${numberOf(record.keySchema!)}${OUTDATED}${entry.key}`,
        cells,
      };
      return form === "replaced" ? own : [own, { ...entry, cells: undefined }];
    };
    const { rows } = await compare(source, {
      ...inTask,
      onRanges: (before) => (ranges = before),
      copyOf: (sample) => topicCopy(source, sample, entriesOf),
      onDifference(key, kind) {
        if (ignored.has(kind)) return;
        isEqual = false;
        const hasReplacedForm = key.startsWith(`${OUTDATED}r`);
        hasNewKey ||= hasReplacedForm;
        (kind === "extra" ? extraKeys : keys).add(
          key.startsWith(OUTDATED) ? key.slice(key.indexOf(OUTDATED, 1) + 1) : key,
        );
      },
    });
    const mayOnlyLackExpired = !source.isCapture && hasExpired(ranges) && rows.different + rows.extra === 0;
    isEqual ||= mayOnlyLackExpired && options.isUnlikely === true;
    return { keys, extraKeys, ranges, isEqual, hasNewKey, hasSurplus: rows.extra > 0 };
  });
}
