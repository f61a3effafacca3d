export * from "./compression";
export * from "./compression-error";
export { snappyCompressBlock } from "./snappy";
export { zstdCompress } from "./zstd";
export { refusalOf } from "./batches/batch-work";
export type { AppendWork, PreparedBatch } from "./batches/batch-work";
export * from "./batches/on-loop-or-worker";
