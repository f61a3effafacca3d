export { Decimal } from "./decimal";
export type * from "./types";
