export * from "./compact-json";
export * from "./database-tls";
export * from "./for-each-limited";
export * from "./connector-http";
export * from "./sockets";
export * from "./tls";
export * from "./unavailable-values";
export * from "./without-placeholders";
