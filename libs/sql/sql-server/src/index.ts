export type { QueryGraph } from "./http/graph";
export { openIsolatedSqlServer, startIsolatedSqlServer } from "./isolated/isolated-server";
export { loadFunctions } from "./load-functions";
export { rejectPostgres } from "./postgres-port";
export { readSettings } from "./read-settings";
export { type RunningSqlServer, type SqlServerOptions, startSqlServer } from "./start-server";
export { sqlService } from "./service";
