export type * from "./admin";
export type * from "./assigning";
export type * from "./common";
export type * from "./config";
export type * from "./consuming";
export type * from "./events";
export type * from "./producing";
export * from "./enums";
export * from "./errors";
