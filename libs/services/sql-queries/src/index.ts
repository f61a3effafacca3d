export type { QueryHost, RunningTable } from "./host";
export { TransientQueries } from "./transient-queries";
