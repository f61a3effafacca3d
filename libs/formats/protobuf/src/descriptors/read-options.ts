// In a descriptor, options are the encoded fields of a message such as FieldOptions, and custom options are its extensions.
// This file decodes them into the options of the syntax tree, with the definitions that `Names` has.
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { Budget, printDouble, SchemaError } from "@moldau/schema-language";
import { messageOf } from "../maps";
import type { Names } from "../names";
import { fieldIndex, grouped, isRepeated, itemsOf, plainKey } from "../options";
import {
  cached,
  DEPTH_MAX,
  type Entry,
  type Enum,
  type Field,
  type Key,
  type Message,
  type Option,
  type Scalar,
  scalars,
  type Value,
} from "../proto-file";
import { textOf } from "../text/literals";
import { wireTypeOf } from "./write-options";

/** One occurrence of a field: its bytes after the tag. */
interface Piece {
  readonly number: number;
  readonly wireType: WireType;
  readonly bytes: Uint8Array;
}

const namesOf = cached(({ values }: Enum) => new Map(values.toReversed().map(({ name, number }) => [number, name])));

/** Turns the bytes of options back into text. Those that none of `names` defines have no name, and are left out. */
export class OptionReader {
  private readonly budget = new Budget("reading the options");

  constructor(private readonly names: Names) {}

  /**
   * Decodes an options message of this type. The result lists Protobuf's own options in the order of descriptor.proto, then
   * Confluent's, and then the others by number.
   */
  read(bytes: Uint8Array, typeName: string): Option[] {
    const message = this.names.type(typeName)!.message!;
    const rank = ({ key }: Entry) =>
      key.isExtension
        ? message.fields.length + Number(!key.name.startsWith("confluent."))
        : message.fields.findIndex(({ name }) => name === key.name);
    return this.entries(piecesOf(bytes), typeName, message, 0)
      .sort((a, b) => rank(a) - rank(b))
      .flatMap(({ key, value }) => itemsOf(value).map((item): Option => ({ path: [key], value: item })));
  }

  private entries(pieces: Piece[], typeName: string, message: Message, depth: number): Entry[] {
    if (depth > DEPTH_MAX) throw new SchemaError(`an option has more than ${DEPTH_MAX} messages inside each other`);
    pieces.sort((a, b) => a.number - b.number);
    return grouped(pieces, ({ number }) => number).flatMap((same): Entry[] => {
      const own = fieldIndex(message).get(same[0].number);
      const extension = own ? undefined : this.names.extensionOf(typeName, same[0].number);
      const field = own ?? extension?.field;
      if (field === undefined) return [];
      const key: Key = extension ? { name: extension.fullName, isExtension: true } : plainKey(field.name);
      const items = this.values(same, field, depth);
      // A byte or two can stand for a long name.
      for (const item of items)
        this.budget.spend(1 + (key.name.length + (item.kind === "word" ? item.text.length : 0)) / 4);
      if (typeName === "confluent.Meta" && key.name === "params") items.forEach(putDecimalValueFirst);
      return items.length === 0 ? [] : [{ key, value: isRepeated(field) ? { kind: "list", items } : items.at(-1)! }];
    });
  }

  private values(pieces: Piece[], field: Field, depth: number): Value[] {
    const message = messageOf(field);
    if (message === undefined) return pieces.flatMap((piece) => scalarsIn(piece, field));
    const contents = pieces.map(({ wireType, bytes }) =>
      piecesOf(wireType === WireType.StartGroup ? bytes : new BinaryReader(bytes).bytes()),
    );
    const typeName = field.type.target?.fullName ?? "";
    // Protobuf merges the occurrences of a message field that is not repeated.
    return (isRepeated(field) ? contents : [contents.flat()]).map((inner) => ({
      kind: "message",
      entries: this.entries(inner, typeName, message, depth + 1),
    }));
  }
}

function piecesOf(bytes: Uint8Array): Piece[] {
  const reader = new BinaryReader(bytes);
  const pieces: Piece[] = [];
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    if (wireType === WireType.EndGroup) break;
    pieces.push({ number, wireType, bytes: reader.skip(wireType, number) });
  }
  return pieces;
}

/** Decodes one occurrence of a scalar or enum field. A packed occurrence has several values. */
function scalarsIn({ wireType, bytes }: Piece, { name, type }: Field): Value[] {
  const enumeration = type.target?.enum;
  const scalar = enumeration ? "int32" : (type.name as Scalar);
  if (!scalars.has(scalar)) return [];
  const isDelimited = wireType === WireType.LengthDelimited;
  if (!isDelimited && wireType !== wireTypeOf(scalar))
    throw new SchemaError(`the option ${name} holds no ${type.name}`);
  const content = isDelimited ? new BinaryReader(bytes).bytes() : bytes;
  if (scalar === "string" || scalar === "bytes") return [{ kind: "string", text: textOf(content) }];
  const values: Value[] = [];
  for (const reader = new BinaryReader(content); reader.pos < reader.len;) {
    const value = reader[scalar]();
    const text = scalar === "float" || scalar === "double" ? floatText(Number(value), scalar) : String(value);
    values.push({ kind: "word", text: (enumeration && namesOf(enumeration).get(Number(value))) ?? text });
  }
  return values;
}

function floatText(value: number, scalar: "float" | "double"): string {
  if (Number.isNaN(value)) return "nan";
  if (!Number.isFinite(value)) return value > 0 ? "inf" : "-inf";
  if (scalar === "double") return printDouble(value);
  const shortest = [6, 7, 8, 9]
    .map((digits) => Number(value.toPrecision(digits)))
    .find((each) => Math.fround(each) === value);
  return printDouble(shortest!);
}

/** Confluent's registry prints these two parameters, and only these, with the value before the key. */
function putDecimalValueFirst(parameter: Value): void {
  if (parameter.kind !== "message") return;
  const key = parameter.entries[0]?.value;
  if (key?.kind === "string" && (key.text === "precision" || key.text === "scale")) parameter.entries.reverse();
}
