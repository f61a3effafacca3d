import {
  type DataType,
  DAY_MS,
  formatDate,
  formatMicroTime,
  formatTime,
  formatTimestamp,
  INFINITE_MS,
  type Row,
  type Value,
} from "@moldau/rows";
import { printScalar } from "../scalars";

/** Everything except printable characters of the basic plane, without the quote and the backslash. */
const NEEDS_ESCAPES = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

export type JsonWriter = (value: Value) => string;

const timeFormats = {
  DATE: formatDate,
  TIME: (ms: number) => formatTime(ms).replace(/\.000$/, ""),
  TIMESTAMP: formatTimestamp,
};

const INFINITIES: Partial<Record<DataType["kind"], number>> = {
  DATE: INFINITE_MS / DAY_MS,
  TIMESTAMP: INFINITE_MS,
  "TIMESTAMP(6)": INFINITE_MS * 1000,
};

function namingInfinities({ kind }: DataType, write: JsonWriter): JsonWriter {
  const infinity = INFINITIES[kind];
  return (value) =>
    Math.abs(Number(value)) === infinity ? `"${(value as number) < 0 ? "-" : ""}infinity"` : write(value);
}

/**
 * Returns a function that prints values of the type as JSON. Numbers keep all their digits, and bytes are Base64. Dates and
 * times in milliseconds are numbers, or ISO 8601 text with `isoTimes`. Times in microseconds are always text. With `isoTimes`, the
 * infinities of a database have their names.
 */
export function jsonWriter(type: DataType, options: { omitsNulls?: boolean; isoTimes?: boolean } = {}): JsonWriter {
  switch (type.kind) {
    case "DATE":
    case "TIME":
    case "TIMESTAMP": {
      const format = timeFormats[type.kind];
      return options.isoTimes
        ? namingInfinities(type, (value) => (value === null ? "null" : `"${format(value as number)}"`))
        : String;
    }
    case "TIME(6)":
    case "TIMESTAMP(6)": {
      // A reader would take a number for milliseconds.
      const write: JsonWriter = (value) => (value === null ? "null" : `"${formatMicroTime(type, value as number)}"`);
      return options.isoTimes ? namingInfinities(type, write) : write;
    }
    case "STRING":
      return (value) =>
        value === null || NEEDS_ESCAPES.test(value as string) ? JSON.stringify(value) : `"${value as string}"`;
    case "BYTES":
      return (value) => (value === null ? "null" : `"${printScalar(type, value)}"`);
    case "DOUBLE":
      return (value) => {
        if (value === null) return "null";
        return Number.isFinite(value) ? printScalar(type, value) : `"${value}"`;
      };
    case "ARRAY": {
      const element = jsonWriter(type.element, options);
      return (value) => (value === null ? "null" : `[${(value as Row).map(element).join(",")}]`);
    }
    case "MAP": {
      const entry = jsonWriter(type.value, options);
      const member = ([key, value]: [Value, Value]) =>
        `${JSON.stringify(key === null ? "null" : printScalar(type.key, key))}:${entry(value)}`;
      return (value) =>
        value === null ? "null" : `{${Array.from(value as ReadonlyMap<Value, Value>, member).join(",")}}`;
    }
    case "STRUCT": {
      const firstLabels = type.fields.map(({ name }) => `{${JSON.stringify(name)}:`);
      const laterLabels = firstLabels.map((label) => `,${label.slice(1)}`);
      const writers = type.fields.map((field) => jsonWriter(field.type, options));
      return (value) => {
        if (value === null) return "null";
        let text = "";
        for (let index = 0; index < writers.length; index++) {
          const field = (value as Row)[index]!;
          if (field !== null || !options.omitsNulls)
            text += (text === "" ? firstLabels : laterLabels)[index]! + writers[index]!(field);
        }
        return text === "" ? "{}" : `${text}}`;
      };
    }
    default:
      return String;
  }
}
