export type { Environment, FunctionDefinition } from "./definition";
export { describeVariants, FunctionRegistry, type VariantDescription } from "./registry";
export { defineFunction, type UserAggregate, type UserScalar, type UserTable } from "./define-function";
export { timestampParser } from "./time/parse-time";
export type { UserValue } from "./user-values";
