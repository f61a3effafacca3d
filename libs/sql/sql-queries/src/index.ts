export type { QueryHost, RunningTable } from "./host";
export { TransientQueries } from "./transient-queries";
export { LIMIT_KEYS } from "./settings";
