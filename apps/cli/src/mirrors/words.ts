// Text that several `moldau mirror` commands print. Names and messages can come from the mirrored cluster, so `printable`
// escapes them.
import { type Cell, plural, printable, showSeconds } from "@moldau/admin-kit";
import type { MirrorNote, MirrorStatus } from "@moldau/extensions";
import { hasEnded, isBehind, stoppedPartitionsOf } from "@moldau/inspect";

const NAMES_MAX = 10;
const LEVELS: readonly MirrorNote["level"][] = ["problem", "warning", "info"];

/** Paragraphs, without the empty ones. */
export function paragraphs(...parts: readonly (string | false)[]): string {
  return parts.filter(Boolean).join("\n\n");
}

export function namesText(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return printable(names.slice(0, NAMES_MAX).join(", ")) + more;
}

/** One line each, the worst first. */
export function notesText(notes: readonly MirrorNote[]): string {
  return notes
    .toSorted((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level))
    .map(({ level, message }) => printable(`${level}: ${message}`))
    .join("\n");
}

export function reviewText({ review }: MirrorStatus): string {
  return review?.text.trim().split("\n").map(printable).join("\n") ?? "";
}

export function secondsCell(seconds: number | null): Cell {
  return seconds === null ? undefined : showSeconds(seconds);
}

export function lagText({ lagRecords, lagSeconds }: Pick<MirrorStatus, "lagRecords" | "lagSeconds">): string {
  const parts = [lagSeconds !== null && showSeconds(lagSeconds), lagRecords !== null && plural(lagRecords, "record")];
  return parts.filter(Boolean).join(", ") || "unknown";
}

export function phaseText(mirror: MirrorStatus): string {
  return mirror.isPaused && !hasEnded(mirror) ? `${mirror.phase}, paused` : mirror.phase;
}

/** Returns the advice that is printed after `Next:`. A mirror has ended once it was promoted or failed over. */
export function nextStep(mirror: MirrorStatus): string {
  const { name, phase, isPaused, topics, notes } = mirror;
  const command = (verb: string) => `moldau mirror ${verb} ${name}`;
  if (hasEnded(mirror)) {
    if (topics.some(({ state }) => state !== "owned")) return "wait until the leaders have taken over all topics";
    if (mirror.awaitsReview) return "wait until the queries, applications and connectors have been checked";
    if (mirror.isHandingBack)
      return `repeat moldau mirror failback at the source; ${command("resume")} starts the connectors and queries here again`;
    return `move the remaining applications here; when none uses the source and you need no failback, run ${command("delete")}`;
  }
  if (isPaused) return `${command("resume")} continues the copy`;
  if (stoppedPartitionsOf(mirror).length > 0) {
    return `retry the stopped partitions with ${command("resume")}, copy their topic again with ${command("resync")} TOPIC, or keep it as it is with ${command("failover")} --topic TOPIC`;
  }
  if (notes.some(({ level }) => level === "problem")) return "solve the problems, which prevent a promotion";
  if (phase === "draining") return `${command("promote")} waits for the promotion`;
  if (phase === "forwarding") return `point all applications at this cluster, then run ${command("promote")}`;
  const awaitsTopics = topics.length === 0 && !notes.some(({ isEmpty }) => isEmpty);
  if (awaitsTopics || mirror.lagRecords === null || isBehind(mirror)) {
    return `${command("status")} --wait waits until the mirror has caught up`;
  }
  return `to move applications here, run ${command("cutover")}; a standby needs nothing more`;
}
