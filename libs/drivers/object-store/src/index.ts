export { enforcesConditions } from "./conditions";
export { directoryStore } from "./directory/directory-store";
export { portableName } from "./keys";
export type { Body, ByteRange, CallOptions, ObjectEntry, ObjectStore, ReadOptions } from "./object-store";
export { type FailureKind, ObjectStoreError } from "./object-store-error";
export { openObjectStore } from "./open-object-store";
export type { RequestListener, StoreOperation, StoreRequest } from "./requests";
export type { Addressing, Checksum, S3Options } from "./s3/s3-options";
export { openRemoteStorage, type RemoteStorageOptions } from "./remote-storage";
