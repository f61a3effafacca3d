import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { messageOf } from "../maps";
import { fieldFor, folded, itemsOf } from "../options";
import {
  cached,
  type Entry,
  type Enum,
  type Field,
  type Message,
  type Option,
  type Scalar,
  type Type,
  type Value,
} from "../proto-file";
import { bytesOf, floatOf, integerOf } from "../text/literals";

/**
 * Encodes options as a message of `type`, such as FieldOptions. An option that nothing defines, or whose value
 * has the wrong type, is left out: it must not make the data unreadable.
 */
export function writeOptions(options: readonly Option[], type: Type): Uint8Array {
  const entries = options
    .map(folded)
    .filter(({ key }) => !key.isExtension || key.target?.extendee.target?.fullName === type.fullName);
  return writeEntries(new BinaryWriter(), entries, type.message!).finish();
}

function writeEntries(writer: BinaryWriter, entries: readonly Entry[], message: Message): BinaryWriter {
  for (const { key, value } of entries) {
    const field = fieldFor(key, message);
    if (field !== undefined) for (const item of itemsOf(value)) writeField(writer, field, item);
  }
  return writer;
}

const numbersOf = cached(({ values }: Enum) => new Map(values.map(({ name, number }) => [name, String(number)])));

function writeField(writer: BinaryWriter, field: Field, value: Value): void {
  const { number, type } = field;
  const message = messageOf(field);
  if (message !== undefined && value.kind === "message") {
    if (field.group)
      writeEntries(writer.tag(number, WireType.StartGroup), value.entries, message).tag(number, WireType.EndGroup);
    else writeEntries(writer.tag(number, WireType.LengthDelimited).fork(), value.entries, message).join();
  } else if (message === undefined && "text" in value) {
    const enumeration = type.target?.enum;
    const scalar = enumeration ? "int32" : (type.name as Scalar);
    const text = (enumeration && numbersOf(enumeration).get(value.text)) ?? value.text;
    const written = writeScalar(new BinaryWriter(), scalar, text);
    if (written) writer.tag(number, wireTypeOf(scalar)).raw(written.finish());
  }
}

export function wireTypeOf(scalar: Scalar): WireType {
  if (scalar === "string" || scalar === "bytes") return WireType.LengthDelimited;
  if (scalar === "float" || scalar.endsWith("fixed32")) return WireType.Bit32;
  return scalar === "double" || scalar.endsWith("fixed64") ? WireType.Bit64 : WireType.Varint;
}

/** Returns false if the text is no value of the type. */
function writeScalar(writer: BinaryWriter, scalar: Scalar, text: string): BinaryWriter | false {
  switch (scalar) {
    case "string":
    case "bytes":
      return writer.bytes(bytesOf(text));
    case "bool":
      return /^(true|false|[tf01])$/i.test(text) && writer.bool(/^[t1]/i.test(text));
    case "float":
    case "double": {
      const number = floatOf(text);
      return number !== undefined && writer[scalar](scalar === "float" ? Math.fround(number) : number);
    }
    case "int32":
    case "uint32":
    case "sint32":
    case "fixed32":
    case "sfixed32":
      return fitsInteger(scalar, text) && writer[scalar](Number(integerOf(text)));
    case "int64":
    case "uint64":
    case "sint64":
    case "fixed64":
    case "sfixed64":
      return fitsInteger(scalar, text) && writer[scalar](integerOf(text)!);
  }
}

function fitsInteger(scalar: Scalar, text: string): boolean {
  const integer = integerOf(text);
  // The type's name ends with its width. An integer fits if cutting it to that width does not change it.
  const cut = /^(uint|fixed)/.test(scalar) ? BigInt.asUintN : BigInt.asIntN;
  return integer !== undefined && cut(Number(scalar.slice(-2)), integer) === integer;
}
