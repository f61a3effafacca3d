export * from "./compile";
export * from "./scope";
export { FailedExpression, failIfRequired } from "./failures";
