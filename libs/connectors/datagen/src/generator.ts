// Turns an Avro schema with `arg.properties`, the annotations of Confluent's Avro Random Generator, into records.
import { ConfigError, Decimal, isStruct, type Schema, Schemas, setField, type Value } from "@moldau/connect";
import { compilePattern, pick, type Random } from "./pattern";

export interface Generator {
  readonly schema: Schema;
  /** `index` is the number of the record. */
  next(random: Random, index: number): Value;
}

export interface Annotations {
  readonly options?: readonly Value[];
  readonly regex?: string;
  /** `max` is exclusive, as in `length`. */
  readonly range?: { readonly min?: number; readonly max?: number };
  readonly length?: number | { readonly min?: number; readonly max?: number };
  readonly iteration?: { readonly start: number; readonly step?: number; readonly restart?: number };
  readonly prefix?: string;
  readonly suffix?: string;
  readonly odds?: number;
  readonly keys?: Annotations;
}

export interface AvroObject {
  readonly type: AvroType;
  readonly name?: string;
  readonly namespace?: string;
  readonly logicalType?: string;
  readonly precision?: number;
  readonly scale?: number;
  readonly fields?: readonly { readonly name: string; readonly type: AvroType }[];
  readonly symbols?: readonly string[];
  readonly items?: AvroType;
  readonly values?: AvroType;
  readonly "arg.properties"?: Annotations;
}
export type AvroType = string | readonly AvroType[] | AvroObject;

const ANNOTATIONS = ["options", "regex", "range", "length", "iteration", "prefix", "suffix", "odds", "keys"];
const LETTERS = [..."abcdefghijklmnopqrstuvwxyz"];
const NUMBERS = new Map([
  ["int", Schemas.int32],
  ["long", Schemas.int64],
  ["float", Schemas.float32],
  ["double", Schemas.float64],
  ["date", Schemas.date],
  ["time-millis", Schemas.time],
  ["timestamp-millis", Schemas.timestamp],
]);

/**
 * Returns the generator of random values for an Avro type.
 * @throws ConfigError
 */
export function generatorOf(type: AvroType): Generator {
  if (typeof type === "string") return generatorOf({ type });
  if (Array.isArray(type)) return optionalOf(type as readonly AvroType[]);
  const object = type as AvroObject;
  if (!isStruct(type as Value)) throw new ConfigError("A type of the schema is missing.");
  if (typeof object.type !== "string") return generatorOf(object.type);

  const annotations = object["arg.properties"] ?? {};
  const unknown = Object.keys(annotations).find((name) => !ANNOTATIONS.includes(name));
  if (unknown) throw new ConfigError(`The annotation ${unknown} is not supported. Use ${ANNOTATIONS.join(", ")}.`);
  const generator = unrestricted(object, object.type, annotations);
  const { options } = annotations;
  if (options === undefined) return generator;
  if (!Array.isArray(options as unknown) || options.length === 0)
    throw new ConfigError("options must be a list of values.");
  return { schema: generator.schema, next: (random) => pick(options, random) };
}

function optionalOf(union: readonly AvroType[]): Generator {
  const [type, other] = union.filter((member) => member !== "null");
  if (type === undefined || other !== undefined) throw new ConfigError("A union must be of null and one other type.");
  const generator = generatorOf(type);
  if (union.length === 1) return generator;
  return {
    schema: { ...generator.schema, optional: true },
    next: (random, index) => (random() < 0.5 ? null : generator.next(random, index)),
  };
}

/** Returns the generator for a type, without regard to the annotation `options`. */
function unrestricted(object: AvroObject, type: string, annotations: Annotations): Generator {
  const numberSchema = NUMBERS.get(object.logicalType ?? type) ?? NUMBERS.get(type);
  if (numberSchema) {
    const round = roundingOf(type);
    const next = numberOf(annotations, object.logicalType === "time-millis" ? 86_400_000 : 1_000_000);
    return { schema: numberSchema(), next: (random, index) => round(next(random, index)) };
  }
  if (object.logicalType === "decimal") {
    const { precision = 9, scale = 0 } = object;
    const next = numberOf(annotations, 10 ** Math.min(precision - scale, 9) - 1);
    return {
      schema: Schemas.decimal(scale),
      next: (random, index) => Decimal.parse(next(random, index).toFixed(scale)),
    };
  }
  switch (type) {
    case "boolean":
      return { schema: Schemas.boolean(), next: (random) => random() < (annotations.odds ?? 0.5) };
    case "string":
      return { schema: Schemas.string(), next: stringOf(annotations) };
    case "bytes":
      return {
        schema: Schemas.bytes(),
        next: (random) => Uint8Array.from(repeat(annotations, random, () => random() * 256)),
      };
    case "enum":
      return generatorOf({ type: "string", "arg.properties": { options: object.symbols ?? [] } });
    case "array": {
      const items = generatorOf(object.items!);
      return {
        schema: Schemas.array(items.schema),
        next: (random, index) => repeat(annotations, random, () => items.next(random, index)),
      };
    }
    case "map": {
      const key = stringOf(annotations.keys ?? {});
      const values = generatorOf(object.values!);
      return {
        schema: Schemas.map(Schemas.string(), values.schema),
        next: (random, index) =>
          new Map(repeat(annotations, random, () => [key(random, index), values.next(random, index)] as const)),
      };
    }
    case "record":
      return recordOf(object);
    default:
      throw new ConfigError(`The generator does not support the type ${type}.`);
  }
}

function recordOf({ name, namespace, fields = [] }: AvroObject): Generator {
  const generators = fields.map((field) => ({ name: field.name, generator: generatorOf(field.type) }));
  return {
    schema: Schemas.struct(
      generators.map(({ name, generator }) => ({ name, schema: generator.schema })),
      { name: namespace ? `${namespace}.${name}` : name },
    ),
    next(random, index) {
      const struct: Record<string, Value> = {};
      for (const { name, generator } of generators) setField(struct, name, generator.next(random, index));
      return struct;
    },
  };
}

function numberOf({ iteration, range }: Annotations, defaultMax: number): (random: Random, index: number) => number {
  if (iteration) {
    const { start, step = 1, restart } = iteration;
    return (_, index) => Number(start) + (restart === undefined ? step * index : (step * index) % (restart - start));
  }
  const min = Number(range?.min ?? 0);
  const max = Number(range?.max ?? min + defaultMax);
  if (!(min < max)) throw new ConfigError(`The range from ${min} to ${max} is empty.`);
  return (random) => min + random() * (max - min);
}

function stringOf(annotations: Annotations): (random: Random, index: number) => string {
  const { prefix = "", suffix = "" } = annotations;
  const middle = variablePartOf(annotations);
  return (random, index) => `${prefix}${middle(random, index)}${suffix}`;
}

/** Returns a generator for the part of a string between its prefix and its suffix. */
function variablePartOf(annotations: Annotations): (random: Random, index: number) => string | number {
  if (annotations.iteration) return numberOf(annotations, 1);
  if (annotations.regex !== undefined) return compilePattern(annotations.regex);
  return (random) => repeat(annotations, random, () => pick(LETTERS, random)).join("");
}

function roundingOf(type: string): (value: number) => number {
  if (type === "double") return (value) => value;
  return type === "float" ? Math.fround : Math.floor;
}

/** Generates as many elements as the annotation `length` asks for. The default is 8 to 15. */
function repeat<T>({ length = {} }: Annotations, random: Random, element: () => T): T[] {
  if (typeof length === "number") return Array.from({ length }, element);
  const min = length.min ?? (length.max === undefined ? 8 : 0);
  return Array.from({ length: Math.floor(min + random() * ((length.max ?? min + 8) - min)) }, element);
}
