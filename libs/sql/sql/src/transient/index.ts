export { type Access, planAccess, type Range } from "./access";
export { bytesOfValue, copyValue, type Memory, SeenValues } from "./memory";
export { pullContext, withStandardOperators } from "./pull-context";
export { RowSorter, sortInSteps } from "./sorting";
export { planScan, type ScanPlan } from "./scan-plan";
export { PackedRows } from "./packed-rows";
export { hasSqlOrder, type KeyColumn, SortedRows } from "./sorted-rows";
