export * from "./database-tls";
export * from "./for-each-limited";
export * from "./http-client";
export * from "./sockets";
export * from "./tls";
