// When a result must exist, according to the manual's page on event time.
import { type ComposedStep, HOLDING_STEPS, type Pipeline, type Plan, type Row } from "./plan";

const isWindowed = (step: ComposedStep): boolean => HOLDING_STEPS.some((each) => each === step);

/** How far event time must pass the last row of a result; undefined if the pipeline holds nothing back. */
function holdMsOf(pipeline: Pipeline, { windowMs, graceMs }: Plan): number | undefined {
  const closeMs = windowMs + graceMs + 1;
  if (pipeline.kind === "composed") {
    const holdOf = (step: ComposedStep) => (isWindowed(step) ? closeMs : step === "versions" ? graceMs + 1 : 0);
    return pipeline.steps.reduce((sum, step) => sum + holdOf(step), 0) || undefined;
  }
  if (pipeline.kind === "window") return pipeline.emit === "updates" ? undefined : closeMs;
  if (pipeline.kind === "streamJoin") return pipeline.type === "join" ? undefined : closeMs;
  if (pipeline.kind === "lookup") return pipeline.isVersioned ? graceMs : undefined;
  if (pipeline.kind === "twoLookups") return 2 * graceMs;
  return pipeline.kind === "rollup" ? closeMs : undefined;
}

/** Whether only the later records of a row's own partition release its results. */
function followsOwnPartition(pipeline: Pipeline, { topic }: Row): boolean {
  if (pipeline.kind === "rollup") return false;
  if (pipeline.kind === "streamJoin" && topic === "b") return pipeline.otherRoute === "direct";
  if (pipeline.kind !== "composed" || pipeline.route !== "direct") return pipeline.route === "direct";
  const { steps } = pipeline;
  const moved = steps.findIndex((step) => step === "rekey" || (isWindowed(step) && step !== "unmatched"));
  return moved < 0 || !steps.slice(moved + 1).some((step) => isWindowed(step) || step === "versions");
}

/** Returns whether the result of some rows is due when the application has had time for the `written` ones. */
export function dueAfter(written: readonly Row[], pipeline: Pipeline, plan: Plan): (rows: readonly Row[]) => boolean {
  const holdMs = holdMsOf(pipeline, plan);
  const known = new Set(written);
  return (rows) => {
    if (!rows.every((row) => known.has(row))) return false;
    if (holdMs === undefined) return true;
    const dueMs = Math.max(...rows.map(({ timeMs }) => timeMs)) + holdMs;
    const leading = rows.some(({ topic }) => topic === "a") ? "a" : "b";
    const later = written.filter(({ topic, kind, timeMs }) => topic === leading && kind !== "future" && timeMs > dueMs);
    return rows.every(
      (row) => row.topic !== leading || later.some(({ key }) => key === row.key || !followsOwnPartition(pipeline, row)),
    );
  };
}
