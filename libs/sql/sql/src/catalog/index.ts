export * from "./catalog";
export * from "./command";
export * from "./command-log";
export * from "./define-source";
export * from "./formats";
export * from "./restored-queries";
export * from "./source";
export * from "./with-clause";
