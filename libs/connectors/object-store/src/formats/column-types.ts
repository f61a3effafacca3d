/**
 * Rules that convert logical types which Connect itself lacks, such as Debezium's MicroTimestamp, to the types that Avro and
 * Parquet share. A rule returns the new schema and the conversion of a value, or undefined to keep the field as it is.
 */
import { isConnectType, type Schema, Schemas } from "@moldau/connect";
import type { Conversion, TypeRule } from "@moldau/connectors-kit";
import { AVRO_LOGICAL_TYPE, DAY_NANOS, exactUnits, logicalText, type LogicalType, ValueError } from "@moldau/rows";

/** The highest precision that DuckDB, Spark and Trino read as a decimal. */
export const DECIMAL_PRECISION = 38;
const AVRO_DEFAULT_PRECISION = 64;
export const UNITS = { 3: "MILLIS", 6: "MICROS", 9: "NANOS" } as const;
/** Neither format has infinite times. DuckDB writes and reads these numbers, and their negatives, as such. */
const INFINITE = { days: 2 ** 31 - 1, units: 2n ** 63n - 1n };

/** `variableScale` is the scale for decimals that declare none, or -1 for text. */
export function columnRule(variableScale: number): TypeRule {
  return (type, schema) => (isConnectType(schema) ? undefined : columnOf(type, variableScale));
}

/** AvroConverter declares 64 digits for a decimal without a precision, such as `money`. DuckDB would read that as a double. */
export function parquetRule(variableScale: number): TypeRule {
  const otherwise = columnRule(variableScale);
  return (type, schema) =>
    type.kind === "decimal" && type.precision === AVRO_DEFAULT_PRECISION && type.scale! <= DECIMAL_PRECISION / 2
      ? { schema: Schemas.decimal(type.scale!), convert: type.read }
      : otherwise(type, schema);
}

/** Files that keep the topic's encoding do not get the annotations of an Avro topic either. */
export const unannotatedRule: TypeRule = (_, schema) => {
  const { [AVRO_LOGICAL_TYPE]: annotation, ...parameters } = schema.parameters ?? {};
  return annotation === undefined ? undefined : { schema: { ...schema, parameters }, convert: (value) => value };
};

function columnOf(type: LogicalType, variableScale: number): Conversion | undefined {
  const asText: Conversion = { schema: Schemas.string(), convert: (value) => logicalText(type, value) };
  switch (type.kind) {
    case "date":
      return {
        schema: Schemas.date(),
        convert: (value) => Math.max(-INFINITE.days, Math.min(type.read(value), INFINITE.days)),
      };
    case "time": {
      const digits = type.digits === 9 ? 9 : 6;
      return {
        schema: annotated(`time-${UNITS[digits]}`),
        convert(value) {
          const nanos = type.read(value);
          if (nanos >= 0n && nanos <= DAY_NANOS) return exactUnits(nanos, digits);
          throw new ValueError("it is not a time of day. Use the Cast transform to store it as a number");
        },
      };
    }
    case "timestamp":
    case "instant":
      return {
        schema: annotated(`${type.kind === "instant" ? "" : "local-"}timestamp-${UNITS[type.digits]}`),
        convert(value) {
          const nanos = type.read(value);
          return typeof nanos === "bigint" ? exactUnits(nanos, type.digits) : BigInt(Math.sign(nanos)) * INFINITE.units;
        },
      };
    case "decimal":
      if (variableScale < 0) return asText;
      return {
        schema: Schemas.decimal(variableScale, { parameters: { "connect.decimal.precision": `${DECIMAL_PRECISION}` } }),
        convert(value) {
          const decimal = type.read(value);
          try {
            return decimal.fit({ precision: DECIMAL_PRECISION, scale: variableScale });
          } catch (error) {
            throw new ValueError(
              `${(error as Error).message}. Change variable.decimal.scale, or set it to -1 for text`,
            );
          }
        },
      };
    case "bits":
      return asText;
    default:
      return undefined;
  }
}

function annotated(logicalType: string): Schema {
  return Schemas.int64({ parameters: { [AVRO_LOGICAL_TYPE]: logicalType.toLowerCase() } });
}
