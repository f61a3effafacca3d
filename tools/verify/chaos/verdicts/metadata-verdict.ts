// Compares acknowledged changes of topics and configurations with the final metadata of the cluster.
import type { VerdictRow } from "./verdict";

/**
 * A metadata change that a client requested. The client records it as unknown before the request, because it may be killed, and
 * again after the answer; of two events with one number the later one counts.
 */
export interface MetadataChange {
  type: "metadata-change";
  process: string;
  /** Number of the change within its process. */
  number: number;
  /** A topic was created or deleted, or a key of its configuration was set to `value`. */
  what: "create" | "delete" | "config";
  topic: string;
  value?: string;
  invokeMs: number;
  outcome: { kind: "acked"; endMs: number } | { kind: "unknown" };
}

/** Final metadata: topics, each with the value of its configuration key. */
export interface MetadataEnd {
  type: "metadata-end";
  topics: Record<string, string | null>;
}

/** The final metadata reflect every acknowledged change. */
export const metadataInvariant = "metadata-change-lost";

/**
 * Checks each topic and its configuration: the final state has to be that of the last acknowledged change, or that of a change
 * with unknown outcome that was requested at the same time or later.
 */
export function judgeMetadata(
  changes: readonly MetadataChange[],
  end: MetadataEnd | undefined,
): VerdictRow & { messages: string[] } {
  const messages: string[] = [];
  let checked = 0;
  const settled = settle(changes);
  for (const topic of end === undefined ? [] : new Set(settled.map((change) => change.topic))) {
    const about = settled.filter((change) => change.topic === topic);
    const there = topic in end!.topics;
    const life = possible(about.filter(({ what }) => what !== "config"));
    checked++;
    if (!life.some((change) => change === undefined || (change.what === "create") === there)) {
      messages.push(`${topic} ${there ? "exists" : "does not exist"}, although ${tell(life[0]!)}`);
      continue;
    }
    const configs = about.filter(({ what }) => what === "config");
    if (!there || configs.length === 0) continue;
    checked++;
    const values = possible(configs);
    const value = end!.topics[topic] ?? null;
    if (!values.some((change) => change === undefined || change.value === value)) {
      messages.push(`${topic} is configured with ${value}, although ${tell(values[0]!)}`);
    }
  }
  const verdict = messages.length > 0 ? "VIOLATED" : checked > 0 ? "held" : "not looked at";
  return { invariant: metadataInvariant, checked, violations: messages.length, verdict, messages };
}

function settle(changes: readonly MetadataChange[]): MetadataChange[] {
  const known = new Map<string, MetadataChange>();
  for (const change of changes) {
    const key = `${change.process} ${change.number}`;
    if (known.get(key)?.outcome.kind !== "acked") known.set(key, change);
  }
  return [...known.values()].sort((a, b) => a.invokeMs - b.invokeMs);
}

/** The changes that may have taken effect last, beginning with the last acknowledged one; undefined: possibly none did. */
function possible(changes: readonly MetadataChange[]): (MetadataChange | undefined)[] {
  const certain = changes.filter(({ outcome }) => outcome.kind === "acked").at(-1);
  const others = changes.filter(
    (change) =>
      change !== certain &&
      (certain === undefined || endOf(change) >= certain.invokeMs) &&
      (change.outcome.kind === "unknown" || change.invokeMs >= (certain?.invokeMs ?? 0)),
  );
  return [certain, ...others];
}

const endOf = ({ outcome }: MetadataChange) => (outcome.kind === "acked" ? outcome.endMs : Infinity);

function tell({ what, value, process, number, invokeMs }: MetadataChange): string {
  const how = { create: "created", delete: "deleted", config: `configured with ${value}` }[what];
  return `it was acknowledged as ${how} (${process} ${number}, requested at ${invokeMs.toFixed(0)} ms)`;
}
