// Decides which workload records a restore writes. A workload record is the cluster's description of an application, query,
// queue or connector: its groups, its input, output and state topics, and its incidents. An incident is a stored problem, such
// as lost input, and names the topics whose data it affects. It follows that data into the restored topics, under any name.
import { type Incident, isRepartitionTopic, withDerivedTopics, type WorkloadRecord } from "@moldau/extensions";
import { incident } from "@moldau/problems";
import type { Snapshot } from "../format/snapshot";

type Contents = Pick<Snapshot, "topics" | "groups" | "shareGroups">;

/**
 * Returns for each group the topics that had deleted records before the group read them. A restore renumbers the records, so the
 * group's consumers can no longer notice the gap.
 */
export function lostInputsOf({ topics, groups, shareGroups }: Contents): Map<string, string[]> {
  const saved = new Map(topics.map(({ name, partitions }) => [name, partitions]));
  const lost = new Map<string, string[]>();
  for (const { groupId, offsets } of [...groups, ...shareGroups]) {
    const names = offsets
      .filter(
        ({ topic, partition, offset }) => offset >= 0 && offset < (saved.get(topic)?.[partition]?.startOffset ?? 0),
      )
      // An application purges these topics itself, also during a backup.
      .flatMap(({ topic }) => (isRepartitionTopic(topic) ? [] : topic));
    if (names.length > 0) lost.set(groupId, [...new Set(names)]);
  }
  return lost;
}

/**
 * Returns the workload records to restore. The names in `restored` have the prefix already. `isWhole` means that no topics were
 * selected or renamed.
 */
export function planWorkloads(
  { workloads = [], time }: Pick<Snapshot, "workloads" | "time">,
  restored: Contents,
  { prefix, isWhole }: { prefix: string; isWhole: boolean },
): WorkloadRecord[] {
  const topics = new Set(restored.topics.map(({ name }) => name));
  const groups = new Set([...restored.groups, ...restored.shareGroups].map(({ groupId }) => groupId));
  const lostInputs = lostInputsOf(restored);
  const copiesOf = (names: readonly string[]) => names.map((name) => prefix + name).filter((name) => topics.has(name));

  return workloads.flatMap((record): WorkloadRecord | [] => {
    const lost = record.target === "retired" ? [] : record.groups.flatMap((id) => lostInputs.get(prefix + id) ?? []);
    const gaps = lost.length > 0 ? [lostInputIncident(record, lost, Date.parse(time))] : [];
    const earlier = record.incidents.filter(({ key }) => key !== gaps[0]?.key);
    if (isWhole) return { ...record, incidents: [...earlier, ...gaps] };

    const hasOffsets = record.groups.some((id) => groups.has(prefix + id));
    const hasState = copiesOf(record.stateTopics).length > 0;
    // A workload can continue in the restored cluster if its state or an output was restored. Offsets alone suffice for an
    // application, but not for a query or connector, which also needs the definition that its service has stored.
    const isApplicationWithOffsets = hasOffsets && record.service === undefined;
    const canContinue = hasState || copiesOf(record.outputs).length > 0 || isApplicationWithOffsets;
    const incidents = earlier.flatMap((each) => {
      const affected = each.topics ?? record.outputs;
      const copies = copiesOf(withDerivedTopics(affected, workloads));
      // An incident says that data is wrong, so it follows that data: into a restored topic that it affects, and into the state,
      // from which wrong results would follow. One that affects no topic concerns only the workload itself.
      const concernsRestoredData = copies.length > 0 || hasState;
      const concernsRestoredWorkload = canContinue && affected.length === 0;
      return concernsRestoredData || concernsRestoredWorkload ? { ...each, topics: copies } : [];
    });
    if (canContinue && prefix === "") return { ...record, incidents: [...incidents, ...gaps] };
    // Under a prefix, or without its data, the workload does not run here. An ended record still warns the readers of the copies.
    const open = incidents.filter(({ isAcknowledged }) => !isAcknowledged);
    return open.length > 0 ? endedCopy({ ...record, name: prefix + record.name, incidents: open }) : [];
  });
}

function lostInputIncident({ kind }: WorkloadRecord, topics: string[], atMs: number): Incident {
  // The only output of a queue or a sink is its dead-letter topic, which the gap does not affect.
  const affected = kind === "queue" || kind === "connector" ? [] : undefined;
  return { ...incident("lost-input-before-restore", { names: topics, topics: affected }), atMs };
}

/**
 * Returns a retired record that only carries the incidents. It keeps the inputs, because their ACLs protect the texts of its
 * incidents.
 */
function endedCopy(record: WorkloadRecord): WorkloadRecord {
  const outputs = [...new Set(record.incidents.flatMap(({ topics = [] }) => topics))];
  return { ...record, groups: [], outputs, stateTopics: [], target: "retired", hasEnded: true };
}
