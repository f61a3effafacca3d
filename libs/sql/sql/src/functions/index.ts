export type { Environment, FunctionDefinition, Semantics } from "./definition";
export { describeVariants, FunctionRegistry, type VariantDescription } from "./registry";
export { defineFunction, type UserAggregate, type UserScalar, type UserTable } from "./define-function";
export { timestampParser } from "@moldau/rows";
export type { UserValue } from "./user-values";
