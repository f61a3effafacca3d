export * from "./catalog";
export * from "./command";
export * from "./command-log";
export * from "./quoting";
export * from "./restored-queries";
export type * from "./source";
export * from "./sql-error";
