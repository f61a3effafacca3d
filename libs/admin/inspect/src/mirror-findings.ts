import { countText, durationText } from "@moldau/base";
import type { HealthFinding, MirrorNote, MirrorStatus } from "@moldau/extensions";
import { listed } from "./cluster-findings";
import { hasEnded, isBehind, retriedFailuresOf, stoppedPartitionsOf } from "./mirror-progress";
import { partitionName } from "./offsets";

/** The same as in the alert MoldauMirrorBehind. */
const LAG_WARNING_SECONDS = 60;
/** A change of leader, here or at the source, is retried for a few seconds. */
const RETRY_SECONDS = 15;

type Finding = [level: "degraded" | "warning", predicate: string];

export function mirrorFindings(mirrors: readonly MirrorStatus[]): HealthFinding[] {
  return mirrors.flatMap((mirror) =>
    Array.from(findingsOf(mirror), ([level, predicate]) => ({
      check: "mirrors" as const,
      level,
      subject: mirror.name,
      // The source chooses a part of the text.
      message: `mirror ${mirror.name} ${predicate}`.replace(/\p{Cc}+/gu, " "),
    })),
  );
}

function* findingsOf(mirror: MirrorStatus): Generator<Finding> {
  yield* hasEnded(mirror) ? afterTakeover(mirror) : whileCopying(mirror);
  for (const note of mirror.notes) if (note.affectsData) yield ["warning", `reports: ${quoted([note])}`];
}

/** The source may be gone by now, so only its writes matter. */
function* afterTakeover(mirror: MirrorStatus): Generator<Finding> {
  const writes = lateWritesOf(mirror);
  if (writes.length > 0) yield ["degraded", `has ended, but its source has later writes: ${quoted(writes)}`];
}

/** A note without a topic reports that the source could not be checked. */
function lateWritesOf({ notes }: MirrorStatus): MirrorNote[] {
  return notes.filter(({ kind, subject }) => kind === "write" && subject !== "");
}

function* whileCopying(mirror: MirrorStatus): Generator<Finding> {
  const stopped = stoppedPartitionsOf(mirror);
  if (stopped.length > 0) {
    const names = listed(stopped.map((each) => `${partitionName(each)} (${each.kind})`));
    yield ["degraded", `has ${countText(stopped.length, "stopped partition")}: ${names}`];
  }
  // The source of a running mirror is still in use, so its writes to such a topic may be intended.
  const writes = lateWritesOf(mirror);
  if (writes.length > 0) yield ["warning", `no longer copies a topic that has later writes: ${quoted(writes)}`];
  if (mirror.isPaused) return yield ["warning", "is paused"];
  const problems = mirror.notes.filter(({ level }) => level === "problem");
  const ofSource = problems.filter(({ kind }) => kind === "source");
  // Every other failure would be a consequence.
  if (ofSource.length > 0) return yield ["degraded", `is not copying: ${quoted(ofSource)}`];
  if (problems.length > 0) yield ["degraded", `has a problem: ${quoted(problems)}`];
  const lagSeconds = mirror.lagSeconds ?? Infinity;
  const [failure] = retriedFailuresOf(mirror);
  if (failure && lagSeconds > RETRY_SECONDS) {
    const [cause, names] = failure;
    const level = mirror.lagSeconds === null ? "warning" : "degraded";
    yield [level, `cannot copy ${listed(names)}: ${cause.replace(/\.$/, "")}`];
  } else if (stopped.length === 0 && isBehind(mirror) && Number.isFinite(lagSeconds)) {
    if (lagSeconds > LAG_WARNING_SECONDS) yield ["warning", `is ${durationText(1000 * lagSeconds)} behind its source`];
  }
}

/** The first note; `moldau mirror status` has all. */
function quoted([first, ...others]: readonly MirrorNote[]): string {
  return first!.message.replace(/\.$/, "") + (others.length > 0 ? ` (and ${others.length} more)` : "");
}
