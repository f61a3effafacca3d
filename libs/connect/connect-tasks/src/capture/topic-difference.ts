// Finds the rows in which a capture's topic differs from its database table, so that the connector can repair the topic.
//
// The repair writes each of these rows that the table still has. If a differing key's last record is then still older than the
// comparison, the key has no row, and is deleted. This is also correct for a key that does not really differ. The keys can
// therefore be kept in a Bloom filter, and a comparison that has failed can report all keys.
//
// An `Extent` limits what can have changed: new columns, or the rows that refer to certain parents. With one, the table need
// not be compared. A `KeyForm` says whether a record has the table's current primary key, an equivalent one (other bytes for
// the same values), a replaced one, or that of another table (foreign).
import { isDeepStrictEqual } from "node:util";
import { cachedBySchema, formatJson, type Position, type Schema, type SinkRecord } from "@moldau/connect";
import type { ConnectRecord, Extent, SourceConnector, TopicDifference } from "@moldau/connect";
import { REPLACED_KEY_HEADER } from "@moldau/extensions";
import type { Connector } from "../connector/connector";
import { messageOf } from "../connector/failures";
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
  const example = source.transform(table.example!)!;
  const [received] = await throughConverters([example], { source, reader: source });
  const formOf = keyFormsOf(received!.keySchema);
  const find = async (): Promise<Findings> =>
    (extent && (await referringKeys(source, options, extent))) ?? compareKeys(source, options, formOf);
  const found = await find().catch(async (error: unknown): Promise<Findings> => {
    const { scope, admin } = source;
    if (scope.isStopping) throw error;
    scope.log.warn(`${options.name} could not be compared, so all its rows are written again. ${messageOf(error)}`);
    const ranges = await rangesOf(admin, await partitionsOf(admin, example.topic), "read_uncommitted");
    return { keys: undefined, ranges, isEqual: false, hasNewKey: false };
  });
  const keys = options.includesAll || found.hasNewKey ? undefined : found.keys;
  const ends = new Map(found.ranges.map(({ partition, end }) => [partition, end]));
  const isOld = ({ partition, offset }: SinkRecord): boolean => offset < (ends.get(partition) ?? 0);
  const remove = async function* (selection: Pick<RemovalOptions, "concerns" | "isSurplus" | "headers">) {
    await options.flush();
    yield* removals(source, { example, formOf, ...selection });
  };
  return {
    isEqual: found.isEqual && !options.includesAll,
    hasNewKey: found.hasNewKey,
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
    return { keys, listedKeys: [...keys.values()], referring, ranges, isEqual: keys.size === 0, hasNewKey: false };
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
    await compare(source, {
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
    return { keys, ranges, isEqual, hasNewKey };
  });
}
