export * from "./selection";
export * from "./acl-plan";
