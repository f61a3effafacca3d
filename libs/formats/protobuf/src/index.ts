export { builtInFile } from "./built-in/files";
export { incompatibilities } from "./compatibility";
export { fileDescriptorsOf, serialized } from "./descriptors/file-set";
export { normalized } from "./normalize";
export { parseSchema, type ProtobufSchema } from "./parse-schema";
export { taggablesIn } from "./tags";
export { parseFile } from "./text/parse-file";
export { printFile } from "./text/print-file";
