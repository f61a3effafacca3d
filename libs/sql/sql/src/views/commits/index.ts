export { type Cut, INHERITED_CUT, showOneCommit, type Standing, STANDINGS, standingsOf } from "./cut";
export { Gathering } from "./gathering";
export { CommitScheduler, type Outcome, type Phase, type ScheduledView, type Step, TICK_MS } from "./scheduler";
export { TableProgress } from "./table-progress";
