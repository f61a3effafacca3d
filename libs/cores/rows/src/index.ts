export * from "./decimal";
export * from "./int64";
export * from "./times";
export * from "./types";
export * from "./value-error";
