import { damagedTopicsOf } from "@moldau/extensions";
import type { Snapshot } from "../format/snapshot";
import { planRestore, type RestoreOptions } from "./plan";

const workload = (kind: string, name: string, input: string, output: string, ...incidents: object[]) => ({
  ...{ kind, name, incidents, target: "running" },
  ...{ groups: [name], inputs: [input], outputs: [output], stateTopics: [] },
});
const group = (groupId: string, topic: string) => ({ groupId, offsets: [{ topic, partition: 0, offset: 0 }] });
const snapshot = {
  topics: ["in", "sums", "top", "jobs"].map((name) => ({ name, partitions: [{ files: [] }] })),
  groups: [group("adder", "in")],
  shareGroups: [group("mails", "jobs")],
  configs: [],
  workloads: [
    workload("streams", "adder", "in", "sums", { key: "lost-input" }),
    workload("streams", "ranker", "sums", "top"),
    workload("queue", "mails", "jobs", "dlq", { key: "lost-jobs", topics: [] }),
  ],
} as unknown as Snapshot;

it.each<[Partial<RestoreOptions>, string[]]>([
  [{}, ["adder running sums", "mails running"]],
  [{ topics: ["in"] }, []],
  [{ topics: ["sums"] }, ["adder running sums"]],
  [{ topics: ["top"] }, ["adder retired top"]],
  [{ topics: ["jobs"] }, ["mails running"]],
  [{ prefix: "old." }, ["old.adder retired old.sums old.top", "old.mails retired"]],
])("a restore with %j keeps the incidents of what it restores", (options, expected) => {
  const { workloads = [] } = planRestore(snapshot, options as RestoreOptions);
  const damaged = workloads.filter(({ incidents }) => incidents.length > 0);
  expect(damaged.map((each) => [each.name, each.target, ...damagedTopicsOf(each)].join(" "))).toEqual(expected);
});
