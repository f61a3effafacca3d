export type * from "./byte-store";
export type * from "./plan";
export type * from "./records";
export type * from "./task";
export type * from "./views";
