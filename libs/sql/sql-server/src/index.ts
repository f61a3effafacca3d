export type { QueryGraph } from "./http/graph";
export { loadFunctions } from "./load-functions";
export { type OpenSqlServer, openSqlServer } from "./open-server";
export type { NodeOptions } from "./options";
export { readSettings } from "./read-settings";
export { type RunningSqlServer, type SqlServerOptions, startSqlServer } from "./start-server";
export { HEAP_GROWTH_PERCENT } from "./tune-heap";
export { sqlService } from "./service";
