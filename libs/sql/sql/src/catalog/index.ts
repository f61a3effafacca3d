export * from "./catalog";
export * from "./command";
export * from "./define-source";
export * from "./formats";
export * from "./source";
export * from "./with-clause";
