import { toBinary } from "@bufbuild/protobuf";
import { type FileDescriptorProto, FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { builtInFile } from "@moldau/protobuf";
import { bufferOf } from "../bytes";

/** The part of @bufbuild/protobuf's `DescFile` that is needed here, so that programs can use their own version of it. */
export interface GeneratedFile {
  readonly proto: { readonly name: string };
  readonly dependencies: readonly GeneratedFile[];
}

/** A `DescMessage`, such as the `OrderSchema` that `protoc-gen-es` generates. */
export interface GeneratedMessage {
  readonly typeName: string;
  readonly file: GeneratedFile;
}

/** The file's descriptor in base64, which registries accept as a schema, and the imports that they do not have built in. */
export function descriptorSchemaOf(file: GeneratedFile): {
  schema: string;
  imports: { name: string; file: GeneratedFile }[];
} {
  return {
    schema: bufferOf(toBinary(FileDescriptorProtoSchema, file.proto as FileDescriptorProto)).toString("base64"),
    imports: file.dependencies
      .map((each) => ({ name: each.proto.name, file: each }))
      .filter(({ name }) => !builtInFile(name)),
  };
}
