import * as pb from "@bufbuild/protobuf/wkt";
import { fromDescriptor } from "../descriptors/from-descriptor";
import { OptionReader } from "../descriptors/read-options";
import { type Links, Names } from "../names";
import type { ProtoFile } from "../proto-file";
import { parseFile } from "../text/parse-file";
import { builtInTexts } from "./texts";

export interface LinkedFile extends Links {
  readonly path: string;
  readonly file: ProtoFile;
  /** The descriptor of a file that comes with the Protobuf library. */
  readonly descriptor?: pb.FileDescriptorProto;
}

/** Each file comes after the files that it imports. */
const wellKnown = [
  pb.file_google_protobuf_descriptor,
  pb.file_google_protobuf_any,
  pb.file_google_protobuf_source_context,
  pb.file_google_protobuf_type,
  pb.file_google_protobuf_api,
  pb.file_google_protobuf_duration,
  pb.file_google_protobuf_empty,
  pb.file_google_protobuf_field_mask,
  pb.file_google_protobuf_struct,
  pb.file_google_protobuf_timestamp,
  pb.file_google_protobuf_wrappers,
  pb.file_google_protobuf_cpp_features,
  pb.file_google_protobuf_go_features,
  pb.file_google_protobuf_java_features,
];

let builtIn: ReturnType<typeof load> | undefined;

export const builtInNames = (): Names => (builtIn ??= load()).names;
export const builtInFile = (path: string): LinkedFile | undefined => (builtIn ??= load()).files.get(path);

function load() {
  const names = new Names();
  const files = new Map<string, LinkedFile>();
  const add = (path: string, file: ProtoFile, descriptor?: pb.FileDescriptorProto) =>
    files.set(path, { path, file, descriptor, ...names.link(path, file) });
  const reader = new OptionReader(names);
  for (const { proto } of wellKnown) {
    // The first file defines what options are.
    add(proto.name, fromDescriptor(proto, files.size === 0 ? undefined : reader.read.bind(reader)), proto);
  }
  for (const { path, text } of builtInTexts) add(path, parseFile(text));
  return { names, files };
}
