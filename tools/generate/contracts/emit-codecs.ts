import { ScalarType, type DescField, type DescMessage, type FileRegistry } from "@bufbuild/protobuf";
import { Lines } from "../protocol/source-lines";

/** Messages that carry records, and small ones that are sent as often. */
const MESSAGES = [
  "AppendRequest",
  "AppendReply",
  "ReadRequest",
  "ReadReply",
  "SubscribeRequest",
  "SubscribeReply",
  "KafkaCall",
  "KafkaAnswer",
  "Frame",
  "LeaderPush",
  "FollowerReport",
  "ShareRequest",
  "ShareReply",
];

/** Messages of which the field `payload` is also written apart, by hand: the name of the rest. */
const HEADS: Partial<Record<string, string>> = { Frame: "FrameHead" };

/** The highest field numbers whose tags take one byte, and two. */
const SHORT_TAG_MAX = 15;
const LONG_TAG_MAX = 2_047;

/** For each kind of a field: its functions in wire.ts, the reader's method, and the default. */
interface Kind {
  size: string;
  write: string;
  read: string;
  empty: string;
}
const number = (read: string): Kind => ({ size: "numberFieldSize", write: "writeNumberField", read, empty: "0" });
const SCALARS: Partial<Record<ScalarType, Kind>> = {
  [ScalarType.INT32]: number("int32"),
  [ScalarType.UINT32]: number("uint32"),
  [ScalarType.INT64]: number("int64"),
  [ScalarType.BOOL]: { ...number("bool"), empty: "false" },
  [ScalarType.STRING]: { size: "stringFieldSize", write: "writeStringField", read: "string", empty: '""' },
  [ScalarType.BYTES]: { size: "bytesFieldSize", write: "writeBytesField", read: "view", empty: "NO_BYTES" },
};

/** The source of the codecs: for each message, functions without loops over fields that compute its size, write it and read it. */
export function emitCodecs(contracts: FileRegistry): string {
  const messages: DescMessage[] = [];
  const include = (message: DescMessage): void => {
    if (messages.includes(message)) return;
    messages.push(message);
    for (const field of message.fields) if (field.message !== undefined) include(field.message);
  };
  for (const name of MESSAGES) include(contracts.getMessage(`moldau.v1.${name}`)!);

  const out = new Lines();
  out.add("const NO_BYTES = new Uint8Array(0);", "");
  for (const message of messages) {
    const { name, fields } = message;
    if (MESSAGES.includes(name)) emitPasses(out, name);
    emitSize(out, name, fields);
    emitWrite(out, name, fields);
    emitRead(out, message);
    const head = HEADS[name];
    if (head === undefined) continue;
    out.add(`export type ${head} = Omit<${name}, "payload">;`, "");
    const rest = fields.filter(({ localName }) => localName !== "payload");
    emitSize(out, head, rest, "export ");
    emitWrite(out, head, rest, "export ");
  }
  return imports(messages, out.toString()) + out.toString();
}

function emitPasses(out: Lines, name: string): void {
  const constant = name.charAt(0).toLowerCase() + name.slice(1);
  out.block(
    `export const ${constant}: TwoPasses<${name}> = {`,
    () =>
      out.add(`size: size${name},`, `write: write${name},`, `decode: (bytes) => read${name}(new WireReader(bytes)),`),
    "};",
  );
  out.add("");
}

function emitSize(out: Lines, name: string, fields: DescField[], visibility = ""): void {
  out.block(`${visibility}function size${name}(message: ${name}${sizesParameter(fields)}): number {`, () => {
    const isScalar = (field: DescField): boolean => !isList(field) && field.message === undefined;
    const others = fields.filter((field) => !isScalar(field));
    const sizes = fields
      .filter(isScalar)
      .map((field) => `${kindOf(field).size}(${valueOf(field)}${field.number > SHORT_TAG_MAX ? ", 2" : ""})`);
    out.add(`${others.length === 0 ? "return" : "let size ="} ${sizes.join(" +\n    ") || "0"};`);
    // Embedded messages are sized in the order in which they are written.
    for (const field of others) {
      const value = valueOf(field);
      const item = isList(field) ? "item" : value;
      const length =
        field.message === undefined
          ? "item.length"
          : `sizes.set(sizes.reserve(), size${field.message.name}(${item}${sizesArgument(field.message.fields)}))`;
      const head = isList(field) ? `for (const item of ${value})` : `if (${value} !== undefined)`;
      out.add(`${head} size += ${field.number > SHORT_TAG_MAX ? "1 + " : ""}delimitedSize(${length});`);
    }
    if (others.length > 0) out.add("return size;");
  });
  out.add("");
}

function emitWrite(out: Lines, name: string, fields: DescField[], visibility = ""): void {
  const parameters = `message: ${name}, target: Buffer, position: number${sizesParameter(fields)}`;
  out.block(`${visibility}function write${name}(${parameters}): number {`, () => {
    for (const field of fields) {
      const tag = tagOf(field);
      const value = valueOf(field);
      if (field.fieldKind === "message") {
        out.block(`if (${value} !== undefined) {`, () =>
          out.add(
            `position = writeVarint(target, position, ${tag});`,
            "position = writeVarint(target, position, sizes.next());",
            `position = write${field.message.name}(${value}, target, position${sizesArgument(field.message.fields)});`,
          ),
        );
      } else if (!isList(field)) out.add(`position = ${kindOf(field).write}(target, position, ${tag}, ${value});`);
      else if (field.message === undefined) {
        out.add(`for (const item of ${value}) position = writeDelimited(target, position, ${tag}, item);`);
      } else {
        const { name: type, fields: own } = field.message;
        out.block(`for (const item of ${value}) {`, () =>
          out.add(
            `target[position] = ${tag};`,
            "position = writeVarint(target, position + 1, sizes.next());",
            `position = write${type}(item, target, position${sizesArgument(own)});`,
          ),
        );
      }
    }
    out.add("return position;");
  });
  out.add("");
}

const embeds = (fields: DescField[]): boolean => fields.some((field) => field.message !== undefined);
const sizesParameter = (fields: DescField[]): string => (embeds(fields) ? ", sizes: EmbeddedSizes" : "");
const sizesArgument = (fields: DescField[]): string => (embeds(fields) ? ", sizes" : "");

function emitRead(out: Lines, { name, fields }: DescMessage): void {
  out.block(`function read${name}(reader: WireReader): ${name} {`, () => {
    out.block(
      `const message: ${name} = {`,
      () => {
        for (const field of fields) out.add(`${field.localName}: ${emptyOf(field)},`);
      },
      "};",
    );
    out.block("for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {", () => {
      fields.forEach((field, index) =>
        emitReadField(out, field, `${index === 0 ? "" : "else "}if (tag === ${tagOf(field)})`),
      );
      out.add("else reader.skip(tag);");
    });
    out.add("return message;");
  });
  out.add("");
}

function emitReadField(out: Lines, field: DescField, condition: string): void {
  const target = `message.${field.localName}`;
  if (field.message !== undefined) {
    const type = field.message.name;
    const read = isList(field) ? `${target}.push(read${type}(reader));` : `${target} = read${type}(reader);`;
    out.block(`${condition} {`, () => out.add("const outer = reader.enter();", read, "reader.leave(outer);"));
  } else if (isList(field)) out.add(`${condition} ${target}.push(reader.view());`);
  else out.add(`${condition} ${target} = reader.${kindOf(field).read}();`);
}

function emptyOf(field: DescField): string {
  if (isList(field)) return "[]";
  return field.fieldKind === "message" ? "undefined" : kindOf(field).empty;
}

/** What wire.ts is given to write: a bool is a number there. */
function valueOf(field: DescField): string {
  const value = `message.${field.localName}`;
  if (field.scalar !== ScalarType.BOOL) return value;
  return field.proto.proto3Optional ? `${value} === undefined ? undefined : Number(${value})` : `${value} ? 1 : 0`;
}

/** Lists of messages or bytes. Other lists would be packed, which wire.ts does not know. */
function isList(field: DescField): boolean {
  if (field.fieldKind !== "list") return false;
  if (field.listKind === "message" || field.scalar === ScalarType.BYTES) return true;
  throw unsupported(field);
}

function kindOf(field: DescField): Kind {
  const kind =
    field.fieldKind === "enum" ? number("int32") : field.fieldKind === "scalar" ? SCALARS[field.scalar] : undefined;
  if (kind === undefined) throw unsupported(field);
  if (!field.proto.proto3Optional) return kind;
  if (kind.size !== "numberFieldSize") throw unsupported(field);
  return { size: "optionalFieldSize", write: "writeOptionalField", read: kind.read, empty: "undefined" };
}

/** Number and wire type of a field. Only a single message or an optional number may have a tag of two bytes. */
function tagOf(field: DescField): string {
  const isMessage = field.fieldKind === "message";
  const isDelimited =
    isMessage || isList(field) || field.scalar === ScalarType.STRING || field.scalar === ScalarType.BYTES;
  if (field.number > (isMessage || field.proto.proto3Optional ? LONG_TAG_MAX : SHORT_TAG_MAX)) throw unsupported(field);
  return `0x${((field.number << 3) | (isDelimited ? 2 : 0)).toString(16).padStart(2, "0")}`;
}

function unsupported(field: DescField): Error {
  return new Error(`${field.toString()}: the codecs in two passes do not support such fields yet`);
}

function imports(messages: DescMessage[], body: string): string {
  const lines = [
    "// Generated from proto/ by tools/generate/contracts/generate.ts. Do not edit.",
    'import type { EmbeddedSizes, TwoPasses } from "../codec";',
  ];
  for (const file of new Set(messages.map((message) => message.file))) {
    const names = messages.filter((message) => message.file === file).map((message) => message.name);
    lines.push(`import type { ${names.sort().join(", ")} } from "./${file.name}";`);
  }
  const wire = new Set(body.match(/\b(?:\w+Size(?=\()|write\w*(?:Field|Varint|Delimited)|WireReader)\b/g));
  return [...lines, `import { ${[...wire].sort().join(", ")} } from "../wire";`, "", ""].join("\n");
}
