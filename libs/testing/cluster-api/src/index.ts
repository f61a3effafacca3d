export { type Schema, typesOf } from "./definition";
export { testkit } from "./generated/testkit";
export { fromJson } from "./json-values";
export { type ApiOperation, operations, summaryOf } from "./operations";
export { RemoteCluster } from "./remote-cluster";

/** The server is loaded on demand, because a command that only calls the API needs none of its large modules. */
export const loadApiServer = () => import("./api-server.js");
