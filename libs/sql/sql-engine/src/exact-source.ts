// In the standard dialect, a source never cuts a value to fit its column. A TIMESTAMP keeps ksqlDB's milliseconds, because its
// formats are read by other programs, unless the topic's records have microseconds.
import { isDeepStrictEqual } from "node:util";
import { containsType, type DataType, hasMicros, type Row, Types, ValueError, withMicros } from "@moldau/rows";
import { type Column, converterOf, rowFieldsOf, type Source } from "@moldau/sql";
import type { Ports, Sample } from "./ports";
import { sourceCodec } from "./source-codec";

/**
 * Makes fractions in integer columns and microseconds in columns of milliseconds invalid, and widens the value columns in which
 * the sampled records have microseconds. A column of the `replaced` source keeps its unit.
 */
export async function exactSource(given: Source, ports: Ports, replaced?: Source): Promise<Source> {
  if (given.changeFormat) return given;
  const exact = { rejectsFractions: true, rejectsMicros: true };
  const source = {
    ...given,
    keyFormat: { ...given.keyFormat, ...exact },
    valueFormat: { ...given.valueFormat, ...exact },
  };
  // Without a schema, a wider column would be another type of field.
  if (!source.columns.some(hasMillis) || source.valueFormat.name === "PROTOBUF_NOSR") return source;
  const samples = await samplesOf(source, ports);
  const columns: Column[] = [];
  for (const column of source.columns) {
    const wide = { ...column, type: withAllMicros(column.type) };
    const former = replaced?.columns.find(({ name }) => name === column.name);
    const isWide = async () =>
      former
        ? !hasMillis(former) && containsType(former.type, hasMicros)
        : needsWider(source, [column, wide], samples, ports);
    columns.push(hasMillis(column) && (await isWide()) ? wide : column);
  }
  return { ...source, columns };
}

/** A declaration needs no permission to read, and its topic may not exist yet. */
export async function samplesOf({ topic }: Source, { topics }: Ports): Promise<Sample[]> {
  return (
    await Promise.all((["first", "last"] as const).map((end) => topics.sample(topic, end).catch(() => [])))
  ).flat();
}

export function withAllMicros(type: DataType): DataType {
  if (type.kind === "ARRAY") return Types.array(withAllMicros(type.element));
  if (type.kind === "MAP") return Types.map(type.key, withAllMicros(type.value));
  if (type.kind !== "STRUCT") return withMicros(type);
  return Types.struct(type.fields.map((field) => ({ ...field, type: withAllMicros(field.type) })));
}

/** Whether a declared stream or table has a column that `widenedSource` could widen. */
export function canWiden({ columns, valueFormat, changeFormat }: Source): boolean {
  return !changeFormat && valueFormat.rejectsMicros === true && columns.some(hasMillis);
}

/** A declared stream or table with the microseconds that its records have now. Returns `source` itself if they have none. */
export async function widenedSource(source: Source, ports: Ports): Promise<Source> {
  if (!canWiden(source)) return source;
  const { columns } = await exactSource(source, ports);
  return columns.some((column, index) => column !== source.columns[index]) ? { ...source, columns } : source;
}

function hasMillis({ role, type }: Column): boolean {
  return role === "value" && containsType(type, (each) => withMicros(each) !== each);
}

/** Whether only the wide column reads some sample. A number has another unit in it, so the other samples must keep their values. */
export async function needsWider(
  source: Source,
  [narrow, wide]: readonly [Column, Column],
  samples: readonly Sample[],
  ports: Ports,
): Promise<boolean> {
  const [before, after] = [
    await valuesOf(source, narrow, samples, ports),
    await valuesOf(source, wide, samples, ports),
  ];
  const widen = converterOf(narrow.type, wide.type)!;
  const keepsValues = before.every(
    (value, index) => value === undefined || isDeepStrictEqual(widen(value), after[index]),
  );
  return keepsValues && before.some((value, index) => value === undefined && after[index] !== undefined);
}

/** The values of one column, with undefined for a record that is invalid. */
async function valuesOf(source: Source, column: Column, samples: readonly Sample[], { registry }: Ports) {
  const columns = source.columns.map((each) => (each.name === column.name ? column : each));
  const probe = { ...source, columns, timestamp: undefined };
  const index = rowFieldsOf(probe).findIndex(({ name }) => name === column.name);
  const { read } = sourceCodec(probe, registry, new Map([[column.name, column.type]]));
  const values: (Row[number] | undefined)[] = [];
  for (const { value, headers = [] } of samples) {
    const record = {
      topic: source.topic,
      partition: 0,
      offset: 0,
      timestampMs: 0,
      key: null,
      value,
      headers: [...headers],
    };
    try {
      values.push((await read(record)).row[index]);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      values.push(undefined);
    }
  }
  return values;
}
