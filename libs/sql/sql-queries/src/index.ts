export type { QueryHost, RunningTable, ViewSnapshot, ViewProgress } from "./host";
export { TransientQueries } from "./transient-queries";
export { LIMIT_KEYS } from "./settings";
export { isHttp2, writeFrames } from "./http/frames";
export { DELIMITED } from "./http/result-formats";
export { drained } from "./http/result-stream";
export type { RowSink } from "./running/query-run";
export { type Input, StandardQuery } from "./standard/standard-query";
