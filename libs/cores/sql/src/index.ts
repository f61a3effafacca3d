export * from "./expressions";
export * from "./functions";
export * from "./syntax";
export { commonType } from "./values/common-type";
export { compareValues, identityOf, valuesEqual } from "./values/compare";
export { type Converter, converterOf } from "./values/convert";
export { textOf } from "./values/text";
