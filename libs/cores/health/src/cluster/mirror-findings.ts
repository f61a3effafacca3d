// The health findings about mirrors, which copy the topics of another cluster (the source). A takeover, by promotion or
// failover, makes this cluster the owner of the topics. A late write is one that reaches the source after that, and so is
// missing here. The mirror reports its problems as notes.

import type { HealthFinding, MirrorNote, MirrorStatus } from "@moldau/extensions";
import { finding } from "@moldau/problems";
import { hasEnded, isBehind, retriedFailuresOf, stoppedPartitionsOf } from "./mirror-state";
import { partitionName } from "./partition-name";

/** The threshold of the alert MoldauMirrorBehind. */
const LAG_WARNING_SECONDS = 60;
/** A change of leader, here or at the source, is retried for a few seconds. */
const RETRY_SECONDS = 15;

export function mirrorFindings(mirrors: readonly MirrorStatus[]): HealthFinding[] {
  return mirrors.flatMap((mirror) => [...findingsOf(mirror)]);
}

function* findingsOf(mirror: MirrorStatus): Generator<HealthFinding> {
  yield* hasEnded(mirror) ? afterTakeover(mirror) : whileCopying(mirror);
  for (const note of mirror.notes)
    if (note.affectsData) yield finding("mirror-data-affected", { subject: mirror.name, notes: [note] });
}

/** Reports a mirror's problems after a takeover. The source may be gone by then, so only late writes to it matter. */
function* afterTakeover(mirror: MirrorStatus): Generator<HealthFinding> {
  const writes = lateWritesOf(mirror);
  if (writes.length > 0) yield finding("mirror-late-writes", { subject: mirror.name, notes: writes });
}

/**
 * The notes about late writes to a topic. A note without a topic is left out: it only says that the source could not be
 * checked.
 */
function lateWritesOf({ notes }: MirrorStatus): MirrorNote[] {
  return notes.filter(({ kind, subject }) => kind === "write" && subject !== "");
}

function* whileCopying(mirror: MirrorStatus): Generator<HealthFinding> {
  const subject = mirror.name;
  const stopped = stoppedPartitionsOf(mirror);
  if (stopped.length > 0) {
    const names = stopped.map((each) => `${partitionName(each)} (${each.kind})`);
    yield finding("mirror-stopped", { subject, names });
  }
  // The source of a running mirror is still in use, so its writes to such a topic may be intended.
  const writes = lateWritesOf(mirror);
  if (writes.length > 0) yield finding("mirror-topic-late-writes", { subject, notes: writes });
  if (mirror.isPaused) return yield finding("mirror-paused", { subject });
  const problems = mirror.notes.filter(({ level }) => level === "problem");
  const ofSource = problems.filter(({ kind }) => kind === "source");
  // Every other failure would be a consequence.
  if (ofSource.length > 0) return yield finding("mirror-source-failing", { subject, notes: ofSource });
  if (problems.length > 0) yield finding("mirror-incomplete", { subject, notes: problems });
  const lagSeconds = mirror.lagSeconds ?? Infinity;
  const [failure] = retriedFailuresOf(mirror);
  if (failure && lagSeconds > RETRY_SECONDS) {
    const [error, names] = failure;
    yield finding("mirror-retrying", { subject, names, error, isMild: mirror.lagSeconds === null });
  } else if (stopped.length === 0 && isBehind(mirror) && Number.isFinite(lagSeconds)) {
    if (lagSeconds > LAG_WARNING_SECONDS) yield finding("mirror-behind", { subject, seconds: lagSeconds });
  }
}
