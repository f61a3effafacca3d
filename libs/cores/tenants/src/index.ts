export * from "./connection-ledger";
export * from "./membership";
export * from "./prefixes";
export * from "./usage";
