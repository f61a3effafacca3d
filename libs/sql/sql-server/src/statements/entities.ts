// The parts of ksqlDB's results that several statements share.
import { type DataType, type Field, hasMicros, withoutMicros } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import type { StoredQuery } from "../commands/service-state";
import type { ServiceQueryStatus } from "../persistent/service-status";

export function schemaOf(type: DataType): object {
  let member: DataType | undefined;
  if (type.kind === "ARRAY") member = type.element;
  else if (type.kind === "MAP") member = type.value;
  return {
    type: withoutMicros(type).kind,
    fields: type.kind === "STRUCT" ? type.fields.map((field) => fieldOf(field)) : null,
    memberSchema: member === undefined ? null : schemaOf(member),
    ...(hasMicros(type) && { parameters: { precision: 6 } }),
    ...(type.kind === "DECIMAL" && { parameters: { precision: type.precision, scale: type.scale } }),
  };
}

export function fieldOf({
  name,
  type,
  role,
  headerKey,
}: Field & { role?: string; headerKey?: string | undefined }): object {
  const isValue = role === undefined || role === "value";
  return { name, schema: schemaOf(type), ...(!isValue && { type: role.toUpperCase(), headerKey }) };
}

export function sourceInfoOf({ kind, name, topic, keyFormat, valueFormat, window }: Source): object {
  return {
    type: kind,
    name,
    topic,
    keyFormat: keyFormat.name,
    valueFormat: valueFormat.name,
    isWindowed: window !== undefined,
  };
}

export function queryInfoOf(query: StoredQuery, { state, hosts, droppedRecords }: ServiceQueryStatus): object {
  const statusCount: Record<string, number> = {};
  for (const each of Object.values(hosts)) statusCount[each] = (statusCount[each] ?? 0) + 1;
  const sinks = query.kind === "SOURCE" ? [] : [query.sink];
  return {
    queryString: query.statement,
    sinks: sinks.map(({ name }) => name),
    sinkKafkaTopics: sinks.map(({ topic }) => topic),
    id: query.id,
    statusCount,
    queryType: "PERSISTENT",
    state,
    droppedRecords,
  };
}

export function byName(a: { name: string }, b: { name: string }): number {
  return a.name < b.name ? -1 : Number(a.name > b.name);
}
