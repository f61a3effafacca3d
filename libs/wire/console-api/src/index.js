export * from "./acl-words";
export * from "./process";
export * from "./quantities";
export * from "./records";
export * from "./schemas";
export * from "./search-pattern";
export * from "./sql";
//# sourceMappingURL=index.js.map