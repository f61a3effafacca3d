// A foreign key's action, such as ON DELETE CASCADE, can change child rows without a change event. The table no longer shows
// which rows those were, but its topic does. This file reads the topic, and finds the rows whose last event refers to one of
// the parents in `extent.references`.
import { type Extent, formatJson, type Schema, type Struct } from "@moldau/connect";
import { changeEventOf, columnSchemasOf } from "@moldau/connectors-kit";
import type { Connector } from "../connector/connector";
import { type Range, readRanges } from "../connector/topics";
import { keepsRows, readerOf, type Sample, throughConverters } from "../verify/copies";
import { keyFormsOf } from "./key-forms";
import { referenceTest } from "./references";

interface Search {
  readonly sample: Sample;
  readonly ranges: readonly Range[];
  readonly extent: Extract<Extent, { kind: "references" }>;
}

interface Found {
  /** The keys whose last record refers to a parent, by their JSON. */
  readonly keys: ReadonlyMap<string, Struct>;
  /**
   * The columns `extent.carried` of those rows, by which their own children refer to them. Undefined if the records lack them.
   */
  readonly referring: readonly Struct[] | undefined;
}

const ROWS_MAX = 10_000;

/** Whether the field has the column's own integer, text or bytes. */
function isPlain(schema: Schema | undefined): boolean {
  return schema !== undefined && !schema.name && !schema.parameters?.masked && !schema.parameters?.truncateLength;
}

/** Returns undefined if the records do not show the references, or if too many rows have one. */
export async function findReferring(source: Connector, { sample, ranges, extent }: Search): Promise<Found | undefined> {
  const [received] = await throughConverters([sample.transformed], { source, reader: source });
  const views = [columnSchemasOf(sample.original), columnSchemasOf(received!)];
  const isShown = (field: string): boolean => views.every((schemas) => isPlain(schemas.get(field)));
  const tests = extent.references.map((each) => (each.fields.every(isShown) ? referenceTest(each) : undefined));
  if (!keepsRows(source) || tests.includes(undefined)) return undefined;

  const formOf = keyFormsOf(received!.keySchema);
  const read = readerOf(source, sample);
  const current = new Map<string, { key: Struct; carried: Struct }>();
  /** Rows whose key was inserted again after an action had deleted them. Their own children are gone too. */
  const replaced: Struct[] = [];
  for await (const batch of readRanges(source.clients.consumer, ranges, source.scope.signal)) {
    for (const record of await read(batch)) {
      const event = changeEventOf(record);
      const row = event?.after as Struct | null | undefined;
      const refers = Boolean(row) && tests.some((test) => test!(row!));
      // Records with an earlier primary key have been removed by the repair that followed the change of the key.
      if ((!refers && current.size === 0) || formOf(record) !== "current") continue;
      const id = formatJson(record.key);
      const earlier = current.get(id);
      if (earlier && event?.op === "c") replaced.push(earlier.carried);
      if (refers) {
        const carried = Object.fromEntries(extent.carried.map((field) => [field, row![field]]));
        current.set(id, { key: record.key as Struct, carried });
      } else current.delete(id);
    }
    if (current.size + replaced.length > ROWS_MAX) return undefined;
  }
  const referring = [...replaced, ...Array.from(current.values(), ({ carried }) => carried)];
  return {
    keys: new Map(Array.from(current, ([id, { key }]) => [id, key])),
    referring: referring.length === 0 || extent.carried.every(isShown) ? referring : undefined,
  };
}
