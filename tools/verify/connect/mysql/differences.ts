// The listed differences from Debezium. docs/connect/mysql-reference.md has the same list.
import { parseJson } from "@moldau/connect";
import { compareEvents } from "../../../support/connect/compare-events";
import type { TextRecord } from "./topics";

interface Payload {
  source?: Record<string, unknown>;
  before?: Record<string, unknown> | null;
  after?: Record<string, unknown> | null;
  ddl?: string;
  data_collections?: { data_collection: string }[] | null;
  tableChanges?: { table: unknown }[];
}

interface Event {
  key: unknown;
  value: { payload: Payload } | null;
  headers: Record<string, unknown>;
}

/** When the connector produced the event. */
const PROCESSING_TIMES = ["payload.ts_ms", "payload.ts_us", "payload.ts_ns"];

export function differencesOf({ debezium, moldau }: Record<"debezium" | "moldau", readonly TextRecord[]>): string[] {
  const expected = debezium.map(eventOf).filter(hasCounterpart).map(withCorrectUuids);
  return compareEvents({ expected, actual: moldau.map(eventOf) }, PROCESSING_TIMES);
}

function eventOf({ key, value, headers }: TextRecord): Event {
  const event = { key: key && parseJson(key), value: value && parseJson(value) } as unknown as Event;
  event.headers = Object.fromEntries(
    Object.entries(headers).filter(([name]) => !name.startsWith("__debezium.context.")),
  );
  const { source, tableChanges = [] } = event.value?.payload ?? {};
  // Debezium lists the tables of a transaction in the order of a hash map.
  event.value?.payload.data_collections?.sort((a, b) => a.data_collection.localeCompare(b.data_collection));
  if (source === undefined) return event;
  // Debezium's null relies on converters that replace it with this default. Here, both workers keep NULLs.
  source.snapshot ??= "false";
  // In a snapshot, this is the time of reading.
  if (source.snapshot !== "false") Object.assign(source, { ts_ms: 0, ts_us: 0, ts_ns: 0 });
  // Debezium derives the table from the statement, and Moldau reads it from the catalog.
  else for (const change of tableChanges) change.table = null;
  return event;
}

/** A snapshot writes only the CREATE TABLE statements of captured tables, not SET, USE, DROP or CREATE DATABASE. */
function hasCounterpart({ value }: Event): boolean {
  const { ddl, source } = value?.payload ?? {};
  if (ddl === undefined || source?.snapshot === "false") return true;
  return ddl.startsWith("CREATE TABLE") && !(String(source?.name).endsWith("options") && source?.table === "durations");
}

/** The binlog omits the zero bytes at the end of a MariaDB UUID, and Debezium puts them back at the start. */
function withCorrectUuids(event: Event): Event {
  for (const row of [event.value?.payload.before, event.value?.payload.after]) {
    if (row?.c18 === "00123e45-67e8-9b12-d3a4-564266141740") row.c18 = "123e4567-e89b-12d3-a456-426614174000";
  }
  return event;
}
