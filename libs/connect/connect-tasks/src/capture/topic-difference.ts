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
// Only a capture owns its topics and keeps all their rows. Any other connector deletes a row only if a comparison has succeeded.
import { isDeepStrictEqual } from "node:util";
import { cachedBySchema, formatJson, type Position, type Schema, type SinkRecord } from "@moldau/connect";
import type { ConnectRecord, Extent, SourceConnector, TableTopics, TopicDifference } from "@moldau/connect";
import { repairsTopics, REPLACED_KEY_HEADER } from "@moldau/extensions";
import type { Connector } from "../connector/connector";
import { messageOf, unlessForbidden } from "../connector/failures";
import { partitionsOf, type Range, rangesOf } from "../connector/topics";
import { openQuietly, withComparison } from "../verify/compare-in-task";
import { throughConverters, topicCopy } from "../verify/copies";
import { KeyFilter } from "../verify/hashes";
import type { Entry } from "../verify/row-files";
import { compare } from "../verify/verify";
import { type KeyForm, keyFormsOf } from "./key-forms";
import { findReferring } from "./referring-rows";
import { type RemovalOptions, removals } from "./removals";

export interface DifferenceOptions {
  readonly name: string;
  /** Whether every row counts as different. */
  readonly includesAll: boolean;
  readonly isUnlikely?: boolean | undefined;
  readonly extent?: Extent | undefined;
  stored(this: void): Position | undefined;
  /** Makes all records so far readable. */
  flush(this: void): Promise<void>;
}

interface Findings extends Pick<TopicDifference, "referring"> {
  /** Undefined stands for all keys. */
  readonly keys: Pick<KeyFilter, "has"> | undefined;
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

/** The topics of a change capture connector that is not a capture. Undefined if its keys rule out repairs. */
export function plainTopics(
  source: Connector<SourceConnector>,
  task: Pick<DifferenceOptions, "stored" | "flush">,
): TableTopics | undefined {
  if (source.plugin.release === undefined || !repairsTopics(source.context.properties)) return undefined;
  return { compare: (name, known) => findDifference(source, { ...known, ...task, name }) };
}

export async function findDifference(
  source: Connector<SourceConnector>,
  options: DifferenceOptions,
): Promise<TopicDifference> {
  const { extent } = options;
  if (extent?.kind === "new-columns")
    return { ...NO_DIFFERENCE, isEqual: false, referring: undefined, includes: () => Promise.resolve(true) };
  if (extent?.references.length === 0) return NO_DIFFERENCE;
  const table = await openQuietly(source, options.name);
  await table.close();
  const original = table.example!;
  const example = source.transform(original);
  if (!example?.key) throw new Error("Its records have no key.");
  const [received] = await throughConverters([example], { source, reader: source });
  if (!source.isCapture)
    await checkOwnRecords(source, { isRouted: example.topic !== original.topic, received: received! });
  const formOf = keyFormsOf(received!.keySchema);
  const find = async (): Promise<Findings> =>
    (extent && (await referringKeys(source, options, extent))) ?? compareKeys(source, options, formOf);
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
  const keepsRows = keepsRemovedRows(source, { isCascade: found.listedKeys !== undefined });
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
    referring: found.referring,
    includes: async (row) => keys?.has(await receivedKeyOf(source, source.transform(row)!)) ?? true,
    outdatedKeys: () =>
      remove({
        concerns: (record) => formOf(record) === "replaced",
        isSurplus: () => true,
        headers: [{ name: REPLACED_KEY_HEADER, value: null }],
      }),
    surplusRows: () => remove({ concerns: (_record, key) => keys?.has(key) ?? true, isSurplus: isOld }),
  };
}

/** @throws if the records of other tables or connectors could be taken for surplus rows of this table */
async function checkOwnRecords(
  { admin, name }: Connector,
  { isRouted, received: { topic, keySchema } }: { isRouted: boolean; received: SinkRecord },
): Promise<void> {
  if (isRouted && keySchema?.name === undefined)
    throw new Error(`Without schemas, the keys in ${topic} do not name their tables.`);
  const other = (await unlessForbidden(admin.describeWorkloads()))?.workloads.find(
    (each) => each.kind === "connector" && each.name !== name && each.outputs.includes(topic),
  );
  if (other) throw new Error(`The connector ${other.name} also writes to ${topic}.`);
}

/** Whether the user has chosen to keep removed rows. A comparison of the whole table cannot tell which ones were truncated. */
function keepsRemovedRows({ isCapture, context }: Connector, { isCascade }: { isCascade: boolean }): boolean {
  const skipped = isCapture ? "" : (context.properties["skipped.operations"] ?? "");
  return (isCascade ? /\bd\b/i : /\b[dt]\b/i).test(skipped);
}

function remainingRowsOf({ found, keepsRows }: { found: Findings; keepsRows: boolean }): string | undefined {
  if (keepsRows) return found.hasSurplus ? "Because of skipped.operations, they get no delete events." : undefined;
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
  formOf: FormOf,
): Promise<Findings> {
  return withComparison(source, options, async (inTask) => {
    const keys = new KeyFilter();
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
      onDifference(key) {
        isEqual = false;
        const hasReplacedForm = key.startsWith(`${OUTDATED}r`);
        hasNewKey ||= hasReplacedForm;
        keys.add(key.startsWith(OUTDATED) ? key.slice(key.indexOf(OUTDATED, 1) + 1) : key);
      },
    });
    const mayOnlyLackExpired = !source.isCapture && hasExpired(ranges) && rows.different + rows.extra === 0;
    isEqual ||= mayOnlyLackExpired && options.isUnlikely === true;
    return { keys, ranges, isEqual, hasNewKey, hasSurplus: rows.extra > 0 };
  });
}
