export * from "./compile";
export * from "./scope";
export { FAILS_ON_EXPRESSION, FailedExpression, failIfRequired } from "./failures";
