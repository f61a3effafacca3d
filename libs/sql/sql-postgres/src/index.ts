export { PostgresServer } from "./postgres-server";
export { rejectConnection } from "./session/startup";
