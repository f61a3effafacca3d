import { CLUSTER_LABEL, type CustomResource } from "./objects";
import { changedStatus, foreignStatus, unapplied } from "./status";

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

it("keeps showing a consent that the operator could not withdraw", () => {
  const ready = { ...topic, status: changedStatus(topic, applied, "first") };
  const ignored = { ...topic, status: changedStatus(ready, unapplied("not watched"), "later") };
  expect(ignored.status?.conditions?.map(({ type }) => type)).toEqual(["Ready", "NotReady", "DeletionAllowed"]);
  expect(changedStatus(ignored, unapplied("not watched"), "last")).toBeUndefined();
  expect(changedStatus(topic, unapplied("not watched"), "later")?.conditions).toHaveLength(2);
});

it("reports a missing label, and leaves the resources of other operators alone", () => {
  expect(foreignStatus(topic, "now")?.conditions?.[0]?.message).toContain(`add the label ${CLUSTER_LABEL}`);
  const labels = { [CLUSTER_LABEL]: "other" };
  expect(foreignStatus({ ...topic, metadata: { ...metadata, labels } }, "now")).toBeUndefined();
  expect(foreignStatus({ ...topic, status: { observedGeneration: 1 } }, "now")).toBeUndefined();
});
