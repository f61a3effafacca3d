import { toBinary } from "@bufbuild/protobuf";
import { base64Encode } from "@bufbuild/protobuf/wire";
import { type FileDescriptorProto, FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { Budget, type NamedText } from "@moldau/schema-language";
import { builtInFile, type LinkedFile } from "../built-in/files";
import { parseSchema, type ProtobufSchema } from "../parse-schema";
import type { Import } from "../proto-file";
import { toDescriptor } from "./to-descriptor";

/**
 * The descriptors of a schema and of all that it imports, for `createFileRegistry` of @bufbuild/protobuf. Each comes after
 * those that it imports, so the schema's own is the last.
 * @throws SchemaError
 */
export function fileDescriptorsOf(text: string, references: readonly NamedText[] = []): FileDescriptorProto[] {
  const schema = parseSchema(text, { references });
  const budget = new Budget("following the imports");
  const started = new Set<string>();
  const done = new Map<string, FileDescriptorProto>();
  const add = (linked: LinkedFile): void => {
    started.add(linked.path);
    const wanted = importsOf(linked, schema, budget);
    for (const { path } of wanted) if (!started.has(path)) budget.inside(() => add(fileAt(path, schema)!));
    // An import that leads back to this file cannot be in use: names are resolved in the order of the references.
    const imports = wanted.filter(({ path }) => done.has(path));
    done.set(
      linked.path,
      linked.descriptor ?? toDescriptor(linked.file, { name: linked.path, imports, allJsonNames: true }),
    );
  };
  add(schema);
  return [...done.values()];
}

/** The schema's own FileDescriptorProto in base64. */
export function serialized(schema: ProtobufSchema): string {
  const imports = importsOf(schema, schema, new Budget("following the imports"));
  const descriptor = toDescriptor(schema.file, { name: schema.path, imports, allJsonNames: false });
  return base64Encode(toBinary(FileDescriptorProtoSchema, descriptor));
}

function fileAt(path: string, schema: ProtobufSchema): LinkedFile | undefined {
  return schema.references.get(path) ?? builtInFile(path);
}

/** Protobuf's libraries are stricter than a registry: each import has to exist, and each file in use has to be imported. */
function importsOf({ file, used }: LinkedFile, schema: ProtobufSchema, budget: Budget): Import[] {
  const declared = new Map(file.imports.filter(({ path }) => fileAt(path, schema)).map((each) => [each.path, each]));
  const visible = new Set(declared.keys());
  for (const path of visible) {
    const imports = fileAt(path, schema)?.file.imports ?? [];
    budget.spend(imports.length);
    for (const each of imports) if (each.kind === "public") visible.add(each.path);
  }
  return [...declared.values(), ...[...used.difference(visible)].map((path): Import => ({ path, kind: "" }))];
}
