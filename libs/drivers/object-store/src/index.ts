export { enforcesConditions } from "./conditions";
export { directoryStore } from "./directory/directory-store";
export { portableName } from "./keys";
export type { Body, ByteRange, CallOptions, ObjectEntry, ObjectStore, ReadOptions } from "./object-store";
export { type FailureKind, ObjectStoreError } from "./object-store-error";
export { openObjectStore } from "./open-object-store";
export type { Addressing, S3Options } from "./s3/s3-options";
