import { CLUSTER_LABEL, type CustomResource } from "./objects";
import { changedStatus, foreignStatus } from "./status";

const metadata = { name: "orders", uid: "1", resourceVersion: "1", generation: 1, creationTimestamp: "" };
const topic: CustomResource = { apiVersion: "kafka.strimzi.io/v1", kind: "KafkaTopic", metadata };
const applied = { isPaused: false, allowsDeletion: true, problems: [], warnings: [] };

it("writes a status once, and shows a consent only while the resource is ready", () => {
  const ready = { ...topic, status: changedStatus(topic, applied, "first") };
  expect(ready.status?.conditions).toMatchObject([{ type: "Ready", status: "True" }, { type: "DeletionAllowed" }]);
  expect(changedStatus(ready, applied, "later")).toBeUndefined();
  expect(changedStatus(ready, { ...applied, problems: ["invalid"] }, "later")?.conditions).toMatchObject([
    { type: "Ready", status: "False", lastTransitionTime: "later" },
    { type: "NotReady" },
  ]);
});

it("reports a missing label, and leaves the resources of other operators alone", () => {
  expect(foreignStatus(topic, "now")?.conditions?.[0]?.message).toContain(`add the label ${CLUSTER_LABEL}`);
  const labels = { [CLUSTER_LABEL]: "other" };
  expect(foreignStatus({ ...topic, metadata: { ...metadata, labels } }, "now")).toBeUndefined();
  expect(foreignStatus({ ...topic, status: { observedGeneration: 1 } }, "now")).toBeUndefined();
});
