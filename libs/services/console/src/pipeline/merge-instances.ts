// The instances of one program often have client ids that differ only in a number, a random id or the name of their pod.
import { addTo } from "@moldau/base";
import type { PipelineStage } from "@moldau/console-api";

const INSTANCES_MIN = 3;
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi;
/** Kubernetes generates the parts of names without vowels. Source: k8s.io/apimachinery/pkg/util/rand. */
const RANDOM_WORD = /(?<=^|[-_.:@])(?:[0-9a-f]{6,}|[b-df-hj-np-tv-xz24-9]{5,10})(?=$|[-_.:@])/g;

/**
 * Merges the instances of a program into one box of the pipeline graph. They must also have the same user, topics and state, so
 * that a failing instance stays visible. An instance is not merged if the search matches its own id but not the common pattern.
 */
export function mergeInstances(
  stages: readonly PipelineStage[],
  search = "",
): (PipelineStage & { instances?: number })[] {
  const matches = (name: string) => name.toLowerCase().includes(search.trim().toLowerCase());
  const groups = new Map<string | PipelineStage, PipelineStage[]>();
  for (const stage of stages) {
    const { kind, name, detail, state, reads, writes } = stage;
    const isClient = kind === "producer" || kind === "consumer";
    const isMerged = isClient && (!matches(name) || matches(patternOf(name)));
    const key = isMerged
      ? JSON.stringify([patternOf(name), detail, state, reads.toSorted(), writes.toSorted()])
      : stage;
    addTo(groups, key, stage);
  }
  return [...groups.values()].flatMap((group) => {
    if (group.length < INSTANCES_MIN) return group;
    const first = group.reduce((a, b) => (b.id < a.id ? b : a));
    const sumOf = (field: "rate" | "errors") => group.reduce((sum, stage) => sum + (stage[field] ?? 0), 0);
    return [
      { ...first, name: patternOf(first.name), rate: sumOf("rate"), errors: sumOf("errors"), instances: group.length },
    ];
  });
}

/** Replaces the variable parts of a client id with `*`: "billing-7" becomes "billing-*". */
function patternOf(clientId: string): string {
  const starred = clientId.replace(UUID, "*").replace(RANDOM_WORD, "*").replace(/\d+/g, "*");
  return starred.replace(/\*(?:[-_.:@]?\*)+/g, "*");
}
