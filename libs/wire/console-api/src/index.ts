export * from "./acl-words";
export type * from "./connect";
export * from "./process";
export type * from "./records";
export type * from "./routes";
export * from "./sql";
export type * from "./views";
