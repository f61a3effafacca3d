export { type Access, planAccess, type Range } from "./access";
export { type Grouping, planGrouping } from "./grouping";
export { bytesOfValue, type Memory } from "./memory";
export { RowSorter, sortInSteps } from "./sorting";
