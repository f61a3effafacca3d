// The instances of one program often have client ids that differ only in a number, a random id or the name of their pod.
import { addTo } from "@moldau/base";
import type { PipelineStage } from "@moldau/console-api";

const INSTANCES_MIN = 3;
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi;
/** Kubernetes generates the parts of names without vowels. Source: k8s.io/apimachinery/pkg/util/rand. */
const RANDOM_WORD = /(?<=^|[-_.:@])(?:[0-9a-f]{6,}|[b-df-hj-np-tv-xz24-9]{5,10})(?=$|[-_.:@])/g;

/**
 * Merges the clients that have such ids, and the same user, topics and state, so that a failing instance stays visible. A search
 * also shows an instance by itself if only its own id matches.
 */
export function mergeInstances(
  stages: readonly PipelineStage[],
  search = "",
): (PipelineStage & { instances?: number })[] {
  const matches = (name: string) => name.toLowerCase().includes(search.trim().toLowerCase());
  const groups = new Map<string | PipelineStage, PipelineStage[]>();
  for (const stage of stages) {
    const { kind, name, detail, state, reads, writes } = stage;
    const isMerged = (kind === "producer" || kind === "consumer") && (!matches(name) || matches(patternOf(name)));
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

function patternOf(clientId: string): string {
  const starred = clientId.replace(UUID, "*").replace(RANDOM_WORD, "*").replace(/\d+/g, "*");
  return starred.replace(/\*(?:[-_.:@]?\*)+/g, "*");
}
