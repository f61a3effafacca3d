export { type Access, planAccess, type Range } from "./access";
export { type Grouping, planGrouping } from "./grouping";
export { bytesOfValue, copyValue, type Memory, SeenValues } from "./memory";
export { pullContext, withStandardOperators } from "./pull-context";
export { RowSorter, sortInSteps } from "./sorting";
export { usedColumnsOf } from "./used-columns";
