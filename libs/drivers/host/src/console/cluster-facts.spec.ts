import type { ServiceReport } from "@moldau/extensions";
import type { KnownNode } from "@moldau/console-api";
import type { MetadataImage } from "@moldau/metadata";
import type { Peers } from "@moldau/rpc";
import { systemClock } from "@moldau/timers";
import { ClusterFacts } from "./cluster-facts";

// Nodes 1 and 2 respond, and 4 hangs. The gateways 5 and 6 have no RPC listener.
const nodes = [1, 2, 4, 5, 6].map((nodeId) => ({
  nodeId,
  state: "up",
  roles: [nodeId < 5 ? "broker" : "gateway"],
  endpoints: new Set(nodeId < 5 ? ["RPC"] : []),
}));

function start(nodeId: number, processes: Map<number, ClusterFacts>): ClusterFacts {
  const node = (id: number) => ({
    async report({ deposit }: { deposit?: string }) {
      if (id === 4) throw new Error("timed out");
      if (deposit) processes.get(id)!.keep(deposit);
      return { report: JSON.stringify({ pipeline: await processes.get(id)?.parts() }) };
    },
  });
  const facts = new ClusterFacts({
    ownIds: [nodeId],
    clock: { ...systemClock, nowMs: () => Date.now(), monotonicMs: () => Date.now() },
    peers: { node } as unknown as Peers,
    image: () => ({ brokers: new Map(nodes.map((each) => [each.nodeId, each])) }) as unknown as MetadataImage,
    nodes: () => Promise.resolve(nodes as unknown as KnownNode[]),
  });
  facts.provide(() => ({ topicRates: [["orders", nodeId]] }));
  processes.set(nodeId, facts);
  return facts;
}

afterEach(() => jest.useRealTimers());

it("counts each process once, names the missing ones, and remembers the services of a gateway that is gone", async () => {
  jest.useFakeTimers({ now: 0 });
  const processes = new Map<number, ClusterFacts>();
  for (const id of [1, 2]) start(id, processes);
  const [asking, other] = [start(5, processes), start(6, processes)];
  other.preserve(() => [{ report: {} as ServiceReport, ageMs: 0, knownMs: 0 }]);
  other.startDepositing();
  await jest.advanceTimersByTimeAsync(3_000);
  other.stop();
  const { topicRates, missing } = await asking.gather();
  expect(topicRates.map(([, id]) => id).sort()).toEqual([1, 2, 5, 6]);
  expect(missing.map(({ reason }) => reason)).toEqual(["no response"]);

  await jest.advanceTimersByTimeAsync(60_000);
  const later = await asking.gather();
  expect(later.missing.map(({ nodeId }) => nodeId)).toEqual([4, 6]);
  expect(later.services[0]!.ageMs).toBe(60_000);
});
