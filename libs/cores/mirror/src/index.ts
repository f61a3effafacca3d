export * from "./selection";
export * from "./acl-plan";
export * from "./group-offsets";
export * from "./group-states";
