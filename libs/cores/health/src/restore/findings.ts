import type { TextRecord } from "./restored-cluster";

/** The result of the review of one workload. Restore reports store it as JSON. */
export interface Workload {
  readonly kind: "query" | "application" | "connector";
  readonly name: string;
  readonly isStopped: boolean;
  /** Why it may disagree with the restored topics. Absent if it agrees. */
  readonly problem?: string | undefined;
  /** How to make it agree. */
  readonly repair?: string | undefined;
  /** After a takeover, it finds and repairs the differences by itself. */
  readonly isSelfRepairing?: boolean | undefined;
  /** The keys of a connector whose secrets were not restored. */
  readonly missingSecrets?: readonly string[] | undefined;
  /** The command that lets it continue. */
  readonly resume?: string | undefined;
}

/** The statements that recompute the paused queries of one SQL service. */
export interface Rebuild {
  readonly serviceId: string;
  readonly script: string;
}

export interface Findings {
  readonly workloads: Workload[];
  readonly rebuilds: Rebuild[];
  readonly notes: string[];
  /** The records that the restore must append to partition 0, by topic. */
  readonly appends: Map<string, TextRecord[]>;
  /** The empty topics that the restore must create. */
  readonly markers: string[];
}

export function noteOf(workload: Workload): string {
  const { missingSecrets } = workload;
  if (missingSecrets === undefined) return stateNoteOf(workload);
  const remedy = "Supply them first, with `moldau connect create FILE --replace` or `moldau apply`.";
  return `${stateNoteOf(workload)} It lacks the secrets in ${printable(missingSecrets.join(", "))}. ${remedy}`;
}

function stateNoteOf({ kind, name, isStopped, isSelfRepairing, problem, repair, resume }: Workload): string {
  const subject = `The ${kind} ${name}`;
  const state = kind === "query" ? "paused" : "stopped";
  if (isSelfRepairing)
    return printable(
      `${subject} continues. As a capture, it compares its tables with their topics, and repairs the differences. If a sink writes them to a database, verify that copy afterwards.`,
    );
  if (problem === undefined) {
    return printable(
      isStopped
        ? `${subject} is ${state}. To resume it, run \`${resume}\`.`
        : `${subject} agrees with the restored topics.`,
    );
  }
  const next = kind === "connector" ? "To resume it afterwards" : "To accept its state instead";
  return printable(`${subject} is ${state}, because ${problem}. To repair it, ${repair}. ${next}, run \`${resume}\`.`);
}

export function rebuildsText(rebuilds: readonly Rebuild[]): string {
  return rebuilds.map(({ script }) => `\n${printable(script)}\n`).join("");
}

/** Replaces control characters, because users choose the names and statements that a terminal prints. */
export function printable(text: string): string {
  return text.replace(/\r\n/g, "\n").replace(/[^\P{Cc}\n\t]/gu, "?");
}

export function listed(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  return distinct.slice(0, 3).join(", ") + (distinct.length > 3 ? ` and ${distinct.length - 3} more` : "");
}
