import { KafkaError } from "@moldau/base";
import { remedied } from "@moldau/e2e-support";
import { openIncidentsOf, type WorkloadChange, type WorkloadId } from "@moldau/extensions";
import { applyRecords, emptyImage, workloadOf, workloadsOf } from "@moldau/metadata";
import { changeWorkloads } from "./change-workloads";

let image = emptyImage();
beforeEach(() => void (image = emptyImage()));

function store(changes: WorkloadChange | WorkloadChange[], principal = "User:ada") {
  const { records, reply } = changeWorkloads(image, [changes].flat(), { principal, nowMs: image.offset });
  ({ image } = applyRecords(image, records, { offset: image.offset + 1, epoch: 0 }));
  return { writes: records.length, errorCode: reply.errorCode };
}

const workload = { kind: "streams", name: "app" } as const;
const declare = (id: WorkloadId, outputs = ["out"]) =>
  ({
    action: "declare",
    workload: id,
    target: "running",
    declaration: { groups: [id.name], inputs: [], outputs, stateTopics: [] },
  }) satisfies WorkloadChange;
const open = (key: string, atMs = 0): WorkloadChange => ({
  action: "open-incident",
  workload,
  incident: { key, atMs, message: "m", repair: "r" },
});
const openKeys = () => openIncidentsOf(workloadOf(image, workload)!).map(({ key }) => key);

it("writes nothing for a repetition, also by another principal or version", () => {
  store([declare(workload), open("a")]);
  expect(
    store([declare(workload), { ...declare(workload, ["new"]), ifAbsent: true }, open("a", 5)], "User:bob").writes,
  ).toBe(0);
});

it("keeps an incident until it is resolved or acknowledged, and opens it again if it recurs", () => {
  store([open("a"), open("b"), declare(workload), { action: "stop", workload }]);
  expect(openKeys()).toEqual(["a", "b"]);
  store([{ action: "acknowledge", workload, key: "a" }, open("a")]);
  expect(openKeys()).toEqual(["b"]);
  store([open("a", 1), { action: "resolve", workload, key: "b" }]);
  expect(openKeys()).toEqual(["a"]);
});

it("keeps an acknowledged incident closed if a restart finds the same cause", () => {
  const found = (message: string, atMs: number): WorkloadChange => ({
    action: "open-incident",
    workload,
    incident: { key: "a", atMs, message: message + ".".repeat(5_000), repair: "r" },
    ifChanged: true,
  });
  const acknowledge: WorkloadChange = { action: "acknowledge", workload };
  store([found("orders-0", 1), found("orders-1", 2), acknowledge]);
  expect(store([found("orders-1", 3), found("orders-0", 4)]).writes).toBe(0);
  store(found("orders-2", 5));
  expect(openKeys()).toEqual(["a"]);
  store([acknowledge, found("orders-0", 6), found("orders-1", 7)]);
  expect(openKeys()).toEqual([]);
});

it("combines the incidents above the limit", async () => {
  store(Array.from({ length: 150 }, (_, i) => open(`${i}`)));
  expect(openKeys().slice(99)).toEqual(["99", "further-incidents"]);
  await remedied(
    "further-incidents",
    () => openKeys().map((id) => ({ id, message: "" })),
    () => store({ action: "acknowledge", workload, key: "further-incidents" }),
  );
});

it("retires a service with its own connectors", () => {
  const service = { kind: "connect", name: "g" } as const;
  store([declare(service), ...["g", "h"].map((group) => declare({ kind: "connector", name: "c", service: group }))]);
  store({ action: "retire", workload: service });
  expect(workloadsOf(image).map(({ target }) => target)).toEqual(["retired", "retired", "running"]);
});

it("lets a copy replace neither an acknowledgement nor a local declaration", () => {
  store([declare(workload), open("a")]);
  const copy = { action: "copy", workload, record: workloadOf(image, workload)! } as const;
  image = emptyImage();
  store([copy, { action: "acknowledge", workload }]);
  expect(workloadOf(image, workload)).toMatchObject({ target: "stopped", outputs: ["out"] });
  expect(store(copy).writes).toBe(0);
  store(declare(workload, ["new"]));
  expect(store(copy).writes).toBe(0);
});

it("limits each owner, and makes room only by removing what has ended without an incident", () => {
  const large = (name: string) => declare({ kind: "streams", name }, ["x".repeat(1_500_000)]);
  store([large("app"), open("a"), { action: "stop", workload }, large("second")]);
  expect(store(large("third"))).toEqual({ writes: 0, errorCode: KafkaError.POLICY_VIOLATION });
  store(large("other"), "User:bob");
  store([{ action: "acknowledge", workload }]);
  store(large("third"));
  expect(workloadsOf(image).map(({ name }) => name)).toEqual(["second", "other", "third"]);
});
