export type { QueryOptions } from "./options";
export { runQuery } from "./run-query";
