import { shareGroupConfigOf } from "@moldau/config-keys";
import { loadConfig } from "./load-config";
import { resourceProblem } from "./resource-problem";

const GROUP_RESOURCE = 32;
const problemOf = (key: string, value: string, node: Record<string, string> = {}) =>
  resourceProblem(
    { type: GROUP_RESOURCE, name: "g", values: new Map([[key, value]]) },
    loadConfig({ overrides: new Map(Object.entries(node)) }),
  )?.errorMessage;

it.each([
  ["share.record.lock.duration.ms", "5000", "group.share.max.record.lock.duration.ms", "60000"],
  ["share.delivery.count.limit", "100", "group.share.max.delivery.count.limit", "10"],
  ["streams.num.standby.replicas", "3", "group.streams.max.standby.replicas", "2"],
])("accepts %s=%s, as earlier releases did, unless the node sets %s", (key, value, boundKey, bound) => {
  expect(problemOf(key, value)).toBeUndefined();
  expect(problemOf(key, value, { [boundKey]: bound })).toMatch(`to ${bound} inclusive`);
});

it("limits the values that the stored state could not hold", () => {
  const values = new Map(
    ["share.delivery.count.limit", "share.partition.max.record.locks"].map((key) => [key, "99999"]),
  );
  expect(shareGroupConfigOf({ configs: () => values }, loadConfig({}), "g")).toMatchObject({
    deliveryCountLimit: 32_767,
    partitionMaxRecordLocks: 10_000,
  });
});
