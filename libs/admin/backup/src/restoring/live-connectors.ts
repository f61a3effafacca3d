// A restore renumbers the records of a topic, so the stored offsets of a connector that uses it become wrong. The restore can
// stop only the connectors whose config topic it writes. Connectors that already run in the target cluster get an incident
// instead: a problem that is stored in their workload record, the cluster's description of a connector and its topics.
import type { Incident, WorkloadRecord } from "@moldau/extensions";
import { type Findings, printable } from "@moldau/workloads";
import { incident } from "@moldau/problems";
import type { PlannedRestore } from "./review-snapshot";

const UNCHECKED =
  "The cluster's own connectors were not checked. Reset the offsets of a source that writes a restored topic, " +
  "and of a sink that stores offsets in its target, with `moldau connect offsets NAME --reset`.";

/**
 * `live` are the target's workload records, and `reviewed` the workloads that the restore stops. Each record in `damaged` has
 * only its new incident.
 */
export function reviewLiveConnectors(
  { plan, liveTopics }: PlannedRestore,
  { live, reviewed, atMs }: { live: readonly WorkloadRecord[]; reviewed: Findings["workloads"]; atMs: number },
): { damaged: WorkloadRecord[]; notes: string[] } {
  const restored = new Set(plan.topics.map(({ name }) => name));
  const stopped = new Set(reviewed.flatMap(({ kind, name }) => (kind === "connector" ? name : [])));
  const connectors = live.filter(({ kind, target, isCopy }) => kind === "connector" && target !== "retired" && !isCopy);
  // Apache Kafka's Connect workers store no workload records, so their connectors cannot be checked.
  const isUnchecked =
    connectors.length === 0 && restored.size > 0 && liveTopics.some((name) => /connect.*config/.test(name));
  const notes = isUnchecked ? [UNCHECKED] : [];
  const damaged: WorkloadRecord[] = [];
  for (const record of connectors) {
    const damage = stopped.has(record.name) ? undefined : damageOf(record, restored);
    if (!damage) continue;
    damaged.push({ ...record, incidents: [{ atMs, ...damage }] });
    notes.push(`The connector ${record.name} gets an incident. ${damage.message} ${damage.repair}`);
  }
  return { damaged, notes: notes.map(printable) };
}

/**
 * Returns the incident for a source that writes a restored topic, or for a sink that reads one and stores its offsets outside
 * Kafka.
 */
function damageOf(record: WorkloadRecord, restored: ReadonlySet<string>): Omit<Incident, "atMs"> | undefined {
  const isSink = record.groups.length > 0;
  const topics = (isSink ? record.inputs : record.outputs).filter((name) => restored.has(name));
  if (topics.length === 0 || (isSink && !record.offsetsTarget)) return undefined;
  // The key names a topic, so that the restore of another one does not replace this incident.
  const about = { subject: topics[0]!, connectorName: record.name, names: topics };
  const offsetsTarget = isSink ? record.offsetsTarget : undefined;
  return incident("restored-topic", { offsetsTarget, topics: isSink ? [] : topics, ...about });
}
