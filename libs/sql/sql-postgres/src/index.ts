export type { PostgresHost, Requester } from "./host";
export { PostgresServer } from "./postgres-server";
export { rejectConnection } from "./session/startup";
export { ViewCopyRoutes } from "./view-copies/view-copy-routes";
