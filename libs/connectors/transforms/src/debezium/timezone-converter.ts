import {
  cachedBySchema,
  ConfigError,
  DataError,
  defineTransform,
  fieldOf,
  isStruct,
  LogicalNames,
  type Schema,
  setField,
  type Value,
} from "@moldau/connect";
import { checkedInt64, instantOf, parseTimestamp, timeFormatter, type Zone, zoneOf } from "@moldau/rows";
import { DEBEZIUM_PACKAGE, envelopeOf } from "./envelope";

type Convert = (value: Value, zone: Zone) => Value;

const formatOffset = timeFormatter("XXX", "TIMESTAMP");

/** Returns a converter for times with a zone. The fraction is kept as text, because it may have more digits than milliseconds. */
function zoned(pattern: string, date: string): Convert {
  const format = timeFormatter(pattern, "TIMESTAMP");
  return (value, zone) => {
    const text = value as string;
    if (text.endsWith("infinity")) return text;
    const ms = parseTimestamp(date + text);
    return format(ms, zone) + (/\.\d*[1-9]/.exec(text)?.[0] ?? "") + formatOffset(ms, zone);
  };
}

/** Returns a converter for timestamps without a zone. It reads them as local times of the target zone. */
function local(unitsPerMs: bigint): Convert {
  return (value, zone) => {
    const units = BigInt(value as number);
    const ms = Number(units / unitsPerMs);
    return checkedInt64(units + BigInt(instantOf(ms, zone) - ms) * unitsPerMs);
  };
}

const CONVERSIONS = new Map<string | undefined, Convert>([
  ["io.debezium.time.ZonedTimestamp", zoned("yyyy-MM-dd'T'HH:mm:ss", "")],
  ["io.debezium.time.ZonedTime", zoned("HH:mm:ss", "1970-01-01T")],
  ["io.debezium.time.Timestamp", local(1n)],
  ["io.debezium.time.MicroTimestamp", local(1000n)],
  ["io.debezium.time.NanoTimestamp", local(1_000_000n)],
  [LogicalNames.timestamp, local(1n)],
]);

const RULE = /^(?:(source|topic):)?([^:]+)(?::([^:.]+))?$/;
const rules = {
  type: "list",
  check: (list: string[]) =>
    list.every((rule) => RULE.test(rule)) ? undefined : "Each element must have the form source:TABLE:COLUMN.",
} as const;

export const timezoneConverter = defineTransform({
  name: `${DEBEZIUM_PACKAGE}.TimezoneConverter`,
  documentation: "Converts the time columns of change events to another zone. The events must have a schema.",
  config: {
    "converted.timezone": {
      type: "string",
      required: true,
      documentation: "A zone such as `Europe/Prague` or `+05:30`.",
    },
    "include.list": {
      ...rules,
      documentation: "What to convert: `source:TABLE` or `topic:TOPIC`, optionally with `:COLUMN`.",
    },
    "exclude.list": { ...rules, documentation: "What not to convert, in the same form." },
  },
  create({ "converted.timezone": id, "include.list": included = [], "exclude.list": excluded = [] }) {
    if (included.length > 0 && excluded.length > 0)
      throw new ConfigError("Set either include.list or exclude.list, not both.", { key: "exclude.list" });
    const zone = zoneOf(id);
    const listed = [...included, ...excluded].map((rule) => {
      const [, kind, name, column] = RULE.exec(rule)!;
      return { kind, name, column };
    });
    const timesOf = cachedBySchema((row: Schema) =>
      row.type === "struct" ? row.fields.filter(({ schema }) => CONVERSIONS.has(schema.name)) : [],
    );
    return (record) => {
      const envelope = envelopeOf(record);
      if (!envelope) return record;
      if (!envelope.schema) throw new DataError("TimezoneConverter needs the event's schema. Check the converter.");
      const value = { ...envelope.value };
      const table = isStruct(value.source) ? value.source.table : null;
      const applicable = listed.filter(({ kind, name }) => {
        const matchesTable = kind !== "topic" && name === table;
        return matchesTable || (kind !== "source" && name === record.topic);
      });
      const isSelected = (name: string): boolean => {
        const isListed = applicable.some(({ column }) => column === undefined || column === name);
        return included.length > 0 ? isListed : !isListed;
      };
      for (const { name: part, schema } of envelope.schema.fields) {
        const given = value[part];
        if ((part !== "before" && part !== "after") || !isStruct(given)) continue;
        const row = { ...given } as Record<string, Value>;
        value[part] = row;
        for (const { name, schema: type } of timesOf(schema)) {
          const time = fieldOf(row, name);
          if (time !== null && isSelected(name)) setField(row, name, CONVERSIONS.get(type.name)!(time, zone));
        }
      }
      return { ...record, value };
    };
  },
});
