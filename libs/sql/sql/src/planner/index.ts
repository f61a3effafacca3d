export type { ColumnState, LogEntry, PlanContext, QueryContext } from "./context";
export { withWindow } from "./flow";
export { formatPlan } from "./logical/format";
export { type Materialization, type PersistentPlan, planPersistent, type QueryTopology } from "./persistent-plan";
export type { SelectShape } from "./projection";
export * from "./record-rows";
export { replacementProblem } from "./replacement";
export { RowOrder } from "./row-order";
export { planTransient, type SelectResult, type TransientPlan } from "./transient-plan";
