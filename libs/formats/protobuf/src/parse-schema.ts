import { fromBinary } from "@bufbuild/protobuf";
import { base64Decode } from "@bufbuild/protobuf/wire";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { listed, type NamedText, positionIn, SchemaError } from "@moldau/schema-language";
import { builtInFile, builtInNames, type LinkedFile } from "./built-in/files";
import { fromDescriptor } from "./descriptors/from-descriptor";
import { OptionReader } from "./descriptors/read-options";
import { Names } from "./names";
import { parseFile } from "./text/parse-file";
import { printFile } from "./text/print-file";
import { type Fault, faultsOf } from "./validate";

export interface ProtobufSchema extends LinkedFile {
  readonly wasDescriptor: boolean;
  readonly references: ReadonlyMap<string, LinkedFile>;
}

export interface ParseOptions {
  /** Each reference must come after the references that it imports. */
  readonly references?: readonly NamedText[];
  /** Whether more than the grammar is checked. */
  readonly isNew?: boolean;
}

/**
 * Reads the text of a .proto file, or a FileDescriptorProto in base64.
 * @throws SchemaError that says what is wrong, and where
 */
export function parseSchema(given: string, { references = [], isNew = false }: ParseOptions = {}): ProtobufSchema {
  const names = new Names(builtInNames);
  const read = (path: string, text: string): LinkedFile => {
    const file = parseFile(text);
    return { path, file, ...names.link(path, file) };
  };
  const files = new Map<string, LinkedFile>();
  for (const { name, schema } of references) {
    files.set(
      name,
      withReason(`the reference ${name} is no Protobuf schema`, () => read(name, textOf(schema, names))),
    );
  }
  // A registered schema has no file name; Confluent's clients expect this one.
  let path = "default";
  while (files.has(path)) path += "_";
  const text = textOf(given, names);
  const schema = { wasDescriptor: text !== given, references: files, ...read(path, text) };
  const [fault] = isNew ? faultsIn(schema) : [];
  if (fault === undefined) return schema;
  throw new SchemaError(`${schema.wasDescriptor ? "in the descriptor" : positionIn(text, fault.at)}: ${fault.reason}`);
}

function* faultsIn({ file, undefinedTypes, references }: ProtobufSchema): Generator<Fault> {
  for (const { name, at } of undefinedTypes) {
    const missing = file.imports.map(({ path }) => path).filter((path) => !references.has(path) && !builtInFile(path));
    const remedy =
      missing.length > 0
        ? `references has no entry for ${listed(missing)}`
        : "define it here, or import it and name its schema in references";
    yield { at, reason: `nothing defines ${name}; ${remedy}` };
  }
  yield* faultsOf(file);
}

function textOf(given: string, names: Names): string {
  if (!/^[A-Za-z\d][A-Za-z\d+/\r\n]*={0,2}$/.test(given.trim())) return given;
  return withReason("neither the text of a .proto file nor a FileDescriptorProto in base64", () => {
    const descriptor = fromBinary(FileDescriptorProtoSchema, base64Decode(given.trim()));
    // A file may define the options that it uses, so it is read without them first.
    const withOwn = names.inner();
    withOwn.link("", fromDescriptor(descriptor));
    const reader = new OptionReader(withOwn);
    const text = printFile(fromDescriptor(descriptor, reader.read.bind(reader)));
    if (text === "") throw new SchemaError("it defines nothing");
    return text;
  });
}

/** The Protobuf library throws plain errors for bytes that it cannot read. */
function withReason<T>(reason: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new SchemaError(`${reason}: ${(cause as Error).message}`, { cause });
  }
}
