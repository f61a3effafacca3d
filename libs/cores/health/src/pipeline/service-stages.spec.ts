import type { ServiceReport } from "@moldau/extensions";
import type { GroupFacts } from "./pipeline-facts";
import { serviceStages } from "./service-stages";

const report: ServiceReport = {
  kind: "registry",
  groupId: "schema-registry",
  instance: "a",
  clientId: "moldau-registry",
  internalTopics: [],
  workloads: [],
};

it.each([
  ["shop.schema-registry", ["moldau-registry"], false],
  ["shop.schema-registry", ["moldau-registry", "sr-1"], true],
  ["shop.other", ["moldau-registry"], true],
])(
  "beside the cluster's registry, the group %s with the clients %j is unreported: %s",
  (groupId, clientIds, isUnreported) => {
    const group = { groupId, kind: "registry", members: clientIds.length, clientIds } as GroupFacts;
    const stages = serviceStages([{ report, ageMs: 0, knownMs: 0 }], new Map([[groupId, group]]), false);
    expect(stages.some(({ view }) => view.state === "unknown")).toBe(isUnreported);
  },
);
