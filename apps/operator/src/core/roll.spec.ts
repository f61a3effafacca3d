import { decideRoll } from "./roll";
import { clusterWith, LONG_AGO, NOW, observe, textOf } from "./testing/observations";

const next = (...input: Parameters<typeof observe>) => textOf(decideRoll(observe(...input)));
const down = { cluster: new Error("timeout") };

it.each([
  [["", "", "crashed overdue"], "nothing"],
  [["old", "old", "old"], "evict broker-2"],
  [["old", "old", "old stopping"], "wait: broker-2 is stopping"],
  [["old", "old"], "wait: broker-2 does not exist yet"],
  [["old", "old", "unready overdue"], "wait: broker-2 is not ready"],
  [["old", "old unready", ""], "wait: broker-1 is not ready"],
  [["old", "old starting overdue", ""], "wait: broker-1 is not ready"],
  [["old unready overdue", "old", ""], "evict broker-0"],
  [["old crashed", "old", "old"], "delete broker-0"],
  [["old crashed", "old", "crashed"], "wait: broker-2 is not ready"],
  [["old crashed overdue", "old", "crashed"], "delete broker-0"],
])("with the brokers %j: %s", (pods, expected) => expect(next("broker", pods)).toBe(expected));

it("keeps min.insync.replicas, unless the partition has no spare replica", () => {
  const cluster = clusterWith({ isr: [1, 3] });
  expect(next("broker", ["old", "old", "old"], { cluster })).toBe("evict broker-1");
  expect(next("broker", ["old", "", "old"], { cluster })).toMatch(/broker-2 cannot restart: orders-0/);
  expect(next("broker", ["", "", "old"], { cluster: clusterWith({ minIsr: 3 }) })).toBe("evict broker-2");
});

it("keeps the quorum, and restarts the active controller last", () => {
  expect(next("controller", ["old", "", "old"])).toBe("evict controller-0");
  expect(next("controller", ["", "", "old"])).toBe("evict controller-2");
  const voters = clusterWith().voters.with(0, { id: 1001, lastCaughtUpTimestamp: 1 });
  expect(next("controller", ["", "old", "old"], { cluster: clusterWith({}, { voters }) })).toMatch(
    /only 1 of 3 voters/,
  );
});

it("without a cluster, replaces only the pods that serve nothing", () => {
  expect(next("controller", ["old", "old", "old"], { cluster: undefined })).toBe("inspect");
  expect(next("controller", ["old", "old", "old"], down)).toMatch(/does not respond/);
  expect(next("controller", ["old pending", "old pending", "unready"], down)).toBe("delete controller-1");
  expect(next("controller", ["old", "old unready overdue", "unready"], down)).toBe("evict controller-1");
});

it("leaves a rolling update to Kubernetes, unless its next pod is stuck", () => {
  expect(next("gateway", ["old crashed", "old", ""])).toBe("nothing");
  expect(next("gateway", ["old", "old crashed", ""])).toBe("delete gateway-1");
});

it("restarts a pod once for its file system", () => {
  const claims = [{ conditions: [{ type: "FileSystemResizePending", status: "True", lastTransitionTime: LONG_AGO }] }];
  expect(next("broker", ["", "", ""], { claims })).toBe("evict broker-0");
  expect(next("broker", ["fresh", "", ""], { claims })).toBe("nothing");
});

it.each(["old", "old crashed overdue"])("does not release a deleted claim with the last copy (%s)", (words) => {
  const claims = [{ deletionTimestamp: NOW }];
  const cluster = clusterWith({ replicas: [1], isr: [1] });
  expect(next("broker", [words, "", ""], { claims, cluster })).toMatch(/last copy/);
  expect(next("broker", [words, "", ""], { claims, ...down })).toMatch(/does not respond/);
  expect(next("broker", [words, "", ""], { claims })).toBe("evict broker-0");
});
