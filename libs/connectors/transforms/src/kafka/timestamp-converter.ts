import {
  cachedBySchema,
  ConfigError,
  DataError,
  LogicalNames,
  type Schema,
  Schemas,
  type Value,
} from "@moldau/connect";
import {
  AVRO_LOGICAL_TYPE,
  checkedInt64,
  DAY_MS,
  logicalTypeOf,
  NANOS_PER_UNIT,
  splitNanos,
  timeFormatter,
  timestampParser,
  zoneOf,
} from "@moldau/rows";
import {
  entriesOf,
  fieldReader,
  nullKeys,
  onKeyOrValue,
  requireStructSchema,
  structOf,
  withFields,
} from "../key-or-value";

const schemas = {
  string: Schemas.string,
  unix: Schemas.int64,
  Date: Schemas.date,
  Time: Schemas.time,
  Timestamp: Schemas.timestamp,
};
type Form = keyof typeof schemas;

const unitsPerSecond = { seconds: 1n, milliseconds: 1000n, microseconds: 10n ** 6n, nanoseconds: 10n ** 9n };

export function dateFormatter(pattern: string): (timestampMs: number) => string {
  const format = timeFormatter(pattern, "TIMESTAMP");
  const utc = zoneOf("UTC");
  return (timestampMs) => format(timestampMs, utc);
}

export function checkDatePattern(pattern: string): string | undefined {
  try {
    dateFormatter(pattern);
    return undefined;
  } catch (error) {
    return `${(error as Error).message}.`;
  }
}

export const timestampConverter = onKeyOrValue({
  name: "TimestampConverter",
  documentation: "Converts between strings, Unix times, and the types Date, Time and Timestamp, in UTC.",
  config: {
    "target.type": {
      type: "string",
      required: true,
      values: ["string", "unix", "Date", "Time", "Timestamp"],
      documentation: "The form of the result.",
    },
    field: { type: "string", default: "", documentation: "The field to convert. If empty, the whole key or value." },
    format: {
      type: "string",
      default: "",
      check: checkDatePattern,
      documentation: "A Java date pattern, for strings.",
    },
    "unix.precision": {
      type: "string",
      values: ["seconds", "milliseconds", "microseconds", "nanoseconds"],
      default: "milliseconds",
      documentation: "The unit of Unix times.",
    },
    ...nullKeys,
  },
  create(config) {
    const { field, format, "target.type": target } = config;
    if (target === "string" && format === "")
      throw new ConfigError("target.type=string needs format.", { key: "format" });
    const print = dateFormatter(format);
    const parse = timestampParser(format);
    const units = unitsPerSecond[config["unix.precision"]];

    // Each conversion reads the value into milliseconds since the epoch, and writes those in the target form.
    const readers: Record<Form, (value: Value) => number> = {
      string(text) {
        if (format === "") throw new DataError("TimestampConverter needs format to read a string.");
        return parse(text as string);
      },
      unix: (value) => Number((BigInt(value as number) * 1000n) / units),
      Date: (days) => (days as number) * DAY_MS,
      Time: Number,
      Timestamp: Number,
    };
    const writers: Record<Form, (timestampMs: number) => Value> = {
      string: print,
      unix: (ms) => checkedInt64((BigInt(ms) * units) / 1000n),
      Date: (ms) => Math.floor(ms / DAY_MS),
      Time: (ms) => ((ms % DAY_MS) + DAY_MS) % DAY_MS,
      Timestamp: (ms) => ms,
    };
    const convert = (value: Value, schema: Schema | undefined): Value =>
      value === null ? null : writers[target](annotatedMs(value, schema) ?? readers[formOf(value, schema)](value));
    const converted = (schema: Schema): Schema => schemas[target]({ optional: schema.optional });

    if (field === "") {
      const schemaOf = cachedBySchema(converted);
      return ({ schema, value }) => ({ schema: schema && schemaOf(schema), value: convert(value, schema) });
    }
    const read = fieldReader(config);
    const schemaOf = cachedBySchema((schema) => {
      const { fields } = requireStructSchema(schema, "TimestampConverter");
      return withFields(
        schema,
        fields.map((each) => (each.name === field ? { name: field, schema: converted(each.schema) } : each)),
      );
    });
    return (datum) => {
      const schema = datum.schema && schemaOf(datum.schema);
      if (datum.value === null) return { schema, value: null };
      const fields = datum.schema?.type === "struct" ? datum.schema.fields : [];
      const entries = entriesOf(datum, read, "TimestampConverter");
      return {
        schema,
        value: structOf(
          entries.map(([name, value], i) => [name, name === field ? convert(value, fields[i]?.schema) : value]),
        ),
      };
    };
  },
});

/** The milliseconds of a time whose schema has a unit of Avro's, as the JDBC source and the Protobuf converter give it. */
export function annotatedMs(value: NonNullable<Value>, schema: Schema | undefined): number | undefined {
  const type = schema?.parameters?.[AVRO_LOGICAL_TYPE] === undefined ? undefined : logicalTypeOf(schema);
  if (type?.kind !== "time" && type?.kind !== "timestamp" && type?.kind !== "instant") return undefined;
  const nanos = type.read(value);
  if (typeof nanos === "number") throw new DataError("The time is infinite.");
  return Number(splitNanos(nanos, NANOS_PER_UNIT[3]).units);
}

function formOf(value: Value, schema: Schema | undefined): Form {
  if (schema?.name === LogicalNames.date) return "Date";
  if (schema?.name === LogicalNames.time) return "Time";
  if (schema?.name === LogicalNames.timestamp) return "Timestamp";
  if (typeof value === "string") return "string";
  if (schema ? schema.type === "int64" : typeof value === "bigint" || Number.isInteger(value)) return "unix";
  throw new DataError("TimestampConverter reads only strings, int64, and the types Date, Time and Timestamp.");
}
