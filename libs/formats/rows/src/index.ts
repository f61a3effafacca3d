export * from "./decimal";
export * from "./format";
export * from "./int64";
export { timeFormatter } from "./time-patterns/format-time";
export { timeParser, timestampParser } from "./time-patterns/parse-time";
export { fixedZone, instantOf, type Zone, zoneOf } from "./time-patterns/zones";
export * from "./times";
export * from "./types";
export * from "./value-error";
