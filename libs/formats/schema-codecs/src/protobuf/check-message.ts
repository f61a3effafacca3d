// Checks that bytes are a valid Protobuf message, without building the message. Source: protobuf.dev, "Encoding".
// A message's descriptor is compiled into a `Shape`, which has a `Rule` for each field number, and the checker walks the bytes
// with it. A `Budget` of steps limits the work in proportion to the payload's size.
import { type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { WireType } from "@bufbuild/protobuf/wire";
import { FeatureSet_FieldPresence } from "@bufbuild/protobuf/wkt";
import { ByteReader } from "../bytes";
import { Mismatch } from "../codec-error";
import { Budget } from "../limits";
import { integerRanges, requireMessageDepth } from "./scalars";

interface Rule {
  readonly name: string;
  readonly wireType: WireType;
  readonly isText?: boolean;
  readonly isList?: boolean;
  /** The writer has a list and the reader a single value, for which parsers keep the last item or merge the items. */
  readonly wasList?: boolean;
  /** The type of an integer field here, and in the schema that wrote it. */
  readonly integer?: { readonly read: ScalarType; readonly written: ScalarType };
  /** Returns the shape of a nested message. It is lazy, because messages can be recursive. */
  readonly inside?: () => Shape;
}

interface Shape {
  readonly rules: ReadonlyMap<number, Rule>;
  readonly required: readonly DescField[];
}

/** The cached shapes, by the reader's message, and then by the writer's message or `NO_WRITER`. */
const shapes = new WeakMap<DescMessage, WeakMap<object, Shape>>();
const NO_WRITER = {};
/** The number of declared fields that cost one step of the budget. */
const FIELDS_PER_STEP = 4;
const unknownGroup: Shape = { rules: new Map(), required: [] };

/**
 * Unknown fields pass, since programs forward them. A known field of another wire type does not: readers would drop or misread it.
 * With `writer`, the payload is about to be decoded, so every integer, string and list must also keep its value in `message`.
 */
export function checkMessage(message: DescMessage, payload: Uint8Array, writer?: DescMessage): void {
  new MessageChecker(payload).fields(shapeOf(message, writer), 1);
}

class MessageChecker extends ByteReader {
  private readonly budget = new Budget(this.end);

  /** Checks the fields up to the end of the message, or of the group with this number. */
  fields({ rules, required }: Shape, depth: number, group?: number): void {
    requireMessageDepth(depth);
    // A reader gives each field its zero value, also in an empty message.
    this.budget.spend(Math.floor(rules.size / FIELDS_PER_STEP));
    let seen = required.length > 0 ? new Set<number>() : undefined;
    while (group !== undefined || this.at < this.end) {
      const tag = this.varint();
      const number = tag >>> 3;
      const wireType: WireType = tag & 7;
      if (number === 0 || tag >= 2 ** 32) throw new Mismatch("a field has an invalid number");
      if (wireType === WireType.EndGroup && number === group) break;
      const rule = rules.get(number);
      if (rule?.wasList && (seen ??= new Set()).has(number))
        throw Mismatch.under(
          rule.name,
          new Mismatch("the reader's field is not repeated, and cannot hold several values"),
        );
      if (rule) seen?.add(number);
      try {
        this.field(rule, { number, wireType }, depth);
      } catch (error) {
        throw Mismatch.under(rule?.name ?? number, error);
      }
    }
    const missing = seen && required.find(({ number }) => !seen?.has(number));
    if (missing) throw Mismatch.under(missing.name, new Mismatch("the required field is missing"));
  }

  private field(
    rule: Rule | undefined,
    { number, wireType }: { number: number; wireType: WireType },
    depth: number,
  ): void {
    if (rule) this.budget.spendOnName(rule.name);
    if (rule && wireType !== rule.wireType) {
      const isPacked = rule.isList && !rule.inside && wireType === WireType.LengthDelimited;
      if (!isPacked) throw new Mismatch(`expected wire type ${rule.wireType}, found ${wireType}`);
      const end = this.enter();
      while (this.at < this.end) this.scalar(rule.wireType, rule);
      this.end = end;
    } else if (wireType === WireType.StartGroup) {
      this.fields(rule?.inside?.() ?? unknownGroup, depth + 1, number);
    } else if (rule?.inside) {
      const end = this.enter();
      this.fields(rule.inside(), depth + 1);
      this.end = end;
    } else if (rule?.isText) this.takeText(this.varint());
    else this.scalar(wireType, rule);
  }

  private scalar(wireType: WireType, rule: Rule | undefined): void {
    if (rule?.integer) this.integer(wireType, rule.integer);
    else if (wireType === WireType.Varint) this.varint();
    else if (wireType === WireType.Bit32) this.take(4);
    else if (wireType === WireType.Bit64) this.take(8);
    else if (wireType === WireType.LengthDelimited) this.take(this.varint());
    else throw new Mismatch(`wire type ${wireType} is not valid here`);
  }

  /** Rejects an integer that is too large for its field, which Protobuf's parsers would truncate. */
  private integer(wireType: WireType, { read, written }: NonNullable<Rule["integer"]>): void {
    const { bytes, at: start } = this;
    let bits = 0n;
    if (wireType === WireType.Varint) {
      const rounded = this.varint();
      // These values mean the same in every integer type that can be read here, so their bits need no check.
      if (rounded < 2 || (rounded < 2 ** 31 && read !== ScalarType.BOOL)) return;
      if (read === written && !narrowTypes.has(read)) return;
      for (let i = this.at - 1; i >= start; i--) bits = (bits << 7n) | BigInt(bytes[i]! & 0x7f);
    } else {
      this.take(wireType === WireType.Bit32 ? 4 : 8);
      if (read === written) return;
      bits = wireType === WireType.Bit32 ? BigInt(bytes.readUInt32LE(start)) : bytes.readBigUInt64LE(start);
    }
    const value = integerAs(written, bits);
    // A negative int32 is normally extended to 64 bits. Some writers do that for a large uint32 too.
    const isWhole =
      !narrowTypes.has(written) || bits < 2n ** 32n || BigInt.asIntN(64, bits) === BigInt.asIntN(32, bits);
    if (!isWhole) throw new Mismatch("the number has more than 32 bits");
    if (integerAs(read, bits) !== value) {
      throw new Mismatch(`the reader's ${ScalarType[read].toLowerCase()} cannot hold ${value}`);
    }
  }

  /** Limits the reader to the next length-delimited value, and returns the former end. */
  private enter(): number {
    const { end } = this;
    const start = this.take(this.varint());
    this.end = this.at;
    this.at = start;
    return end;
  }
}

const narrowTypes = new Set([ScalarType.INT32, ScalarType.UINT32, ScalarType.SINT32]);

/** Returns the number that these bits stand for in a type. The `sint` types use zigzag encoding. */
function integerAs(type: ScalarType, bits: bigint): bigint {
  if (type === ScalarType.BOOL) return bits === 0n ? 0n : 1n;
  const [min, max] = integerRanges.get(type)!;
  const width = max < 2n ** 32n ? 32 : 64;
  if (type !== ScalarType.SINT32 && type !== ScalarType.SINT64) {
    return min < 0n ? BigInt.asIntN(width, bits) : BigInt.asUintN(width, bits);
  }
  return (BigInt.asUintN(width, bits) >> 1n) ^ -(bits & 1n);
}

function shapeOf(message: DescMessage, writer: DescMessage | undefined): Shape {
  if (!shapes.has(message)) shapes.set(message, new WeakMap());
  let shape = shapes.get(message)!.get(writer ?? NO_WRITER);
  if (shape === undefined) {
    const written = writer && new Map(writer.fields.map((field) => [field.number, field]));
    shape = {
      rules: new Map(
        message.fields.map((field) => [field.number, ruleOf(field, written && (written.get(field.number) ?? field))]),
      ),
      required: message.fields.filter(({ presence }) => presence === FeatureSet_FieldPresence.LEGACY_REQUIRED),
    };
    shapes.get(message)!.set(writer ?? NO_WRITER, shape);
  }
  return shape;
}

/** Builds the rule for a field. `written` is the writer's version of the field, or undefined if the payload is only validated. */
function ruleOf(field: DescField, written: DescField | undefined): Rule {
  const { name, message } = field;
  const isInteger = (type: ScalarType) => type === ScalarType.BOOL || integerRanges.has(type);
  const scalarRule = (type: ScalarType, writtenType = type) => ({
    wireType: wireTypeOf(type),
    // proto2 allows any bytes in a string, but a JavaScript string cannot hold them.
    isText: type === ScalarType.STRING && (field.utf8Validation || written !== undefined),
    integer: isInteger(type) && isInteger(writtenType) ? { read: type, written: writtenType } : undefined,
  });
  const isGroup = "delimitedEncoding" in field && field.delimitedEncoding;
  const value = message
    ? {
        wireType: isGroup ? WireType.StartGroup : WireType.LengthDelimited,
        inside: () => shapeOf(message, written && (written.message ?? message)),
      }
    : scalarRule(field.scalar ?? ScalarType.INT32, written?.enum ? ScalarType.INT32 : written?.scalar);
  const isList = field.fieldKind === "list";
  if (field.fieldKind !== "map") return { name, isList, wasList: !isList && written?.fieldKind === "list", ...value };
  // A map is encoded as repeated messages, with the key in field 1 and the value in field 2.
  const rules = new Map<number, Rule>([
    [1, { name: "key", ...scalarRule(field.mapKey, written?.fieldKind === "map" ? written.mapKey : undefined) }],
    [2, { name: "value", ...value }],
  ]);
  return { name, wireType: WireType.LengthDelimited, inside: () => ({ rules, required: [] }) };
}

function wireTypeOf(type: ScalarType): WireType {
  switch (type) {
    case ScalarType.STRING:
    case ScalarType.BYTES:
      return WireType.LengthDelimited;
    case ScalarType.DOUBLE:
    case ScalarType.FIXED64:
    case ScalarType.SFIXED64:
      return WireType.Bit64;
    case ScalarType.FLOAT:
    case ScalarType.FIXED32:
    case ScalarType.SFIXED32:
      return WireType.Bit32;
    default:
      return WireType.Varint;
  }
}
