// Which part of a reader's schema takes which part of a writer's data. Source: Avro's specification, "Schema Resolution".
import { type AvroSchema, type Field, fullName, isNamed, type RecordSchema, type UnionSchema } from "@moldau/avro";
import { Mismatch } from "../codec-error";
import { INT64, integerIn } from "../numbers";
import { logicalTypeOf } from "./logical-types";
import { typeName } from "./unions";
import { writeDefault } from "./write-avro";

const promotions: Partial<Record<AvroSchema["type"], readonly string[]>> = {
  int: ["long", "float", "double"],
  long: ["float", "double"],
  float: ["double"],
  string: ["bytes"],
  bytes: ["string"],
};

/** Whether the two types match at their top level, directly or by a promotion. Their fields and items are not compared. */
export function canRead(reader: AvroSchema, writer: AvroSchema): boolean {
  if (reader.type !== writer.type) return promotions[writer.type]?.includes(reader.type) ?? false;
  if (!isNamed(reader) || !isNamed(writer)) return true;
  if (reader.type === "fixed" && writer.type === "fixed" && reader.size.text !== writer.size.text) return false;
  return reader.name === writer.name || reader.aliases.some((alias) => fullName(alias) === fullName(writer));
}

/** Selects the branch of the reader's union for a written type: the one of the same name, or else the first that can read it. */
export function branchFor({ branches }: UnionSchema, writer: AvroSchema): AvroSchema {
  const name = typeName(writer);
  const branch = branches.find((each) => typeName(each) === name) ?? branches.find((each) => canRead(each, writer));
  if (branch === undefined) throw new Mismatch(`the reader's union has no branch for ${name}`);
  return branch;
}

/**
 * Converts a base value between two logical types. Registries do not compare logical types, so a reader may have another unit or
 * scale than the writer.
 */
export function converted(base: unknown, { writer, reader }: { writer: AvroSchema; reader: AvroSchema }): unknown {
  const [from, to] = [logicalTypeOf(writer), logicalTypeOf(reader)];
  if (!from || !to || from.name === to.name) return base;
  let reason = "the value is out of range";
  try {
    const text = from.fromBase(base, "json");
    const result = typeof text === "string" ? to.toBase(text) : undefined;
    if (Buffer.isBuffer(result) || integerIn(result, INT64) !== undefined) return result;
  } catch (error) {
    reason = (error as Error).message;
  }
  throw new Mismatch(`the reader's ${to.name} cannot hold the writer's ${from.name}: ${reason}`);
}

interface RecordPlan {
  /** The target of each of the writer's fields; undefined if it is skipped. */
  readonly targets: readonly (Field | undefined)[];
  /** The reader's other fields, with their encoded defaults. */
  readonly absent: readonly (readonly [Field, Uint8Array])[];
}

const plans = new WeakMap<RecordSchema, WeakMap<RecordSchema, RecordPlan>>();

/** Matches the writer's fields with the reader's, by name or alias. The plan is cached for each pair of schemas. */
export function recordPlan(reader: RecordSchema, writer: RecordSchema): RecordPlan {
  if (!plans.has(reader)) plans.set(reader, new WeakMap());
  const known = plans.get(reader)!.get(writer);
  if (known) return known;
  const written = new Set(writer.fields.map(({ name }) => name));
  const byName = new Map([
    // An alias must not overwrite the value that the writer has under the field's own name.
    ...reader.fields
      .filter(({ name }) => !written.has(name))
      .flatMap((field) => field.aliases.map((alias) => [alias, field] as const)),
    ...reader.fields.map((field) => [field.name, field] as const),
  ]);
  const targets = writer.fields.map(({ name }) => byName.get(name));
  const filled = new Set(targets);
  const plan = { targets, absent: reader.fields.filter((field) => !filled.has(field)).map(withDefault) };
  plans.get(reader)!.set(writer, plan);
  return plan;
}

function withDefault(field: Field): [Field, Uint8Array] {
  try {
    return [field, Uint8Array.from(writeDefault(field))];
  } catch (error) {
    throw Mismatch.under(field.name, error);
  }
}
