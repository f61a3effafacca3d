import { EPHEMERAL_MARKER } from "@moldau/metadata";
import { type ClusterNodes, unsupportedLevels } from "./unsupported-levels";

/** A cluster whose nodes say that they support these levels of a new feature; "off": do not answer. */
function clusterOf(nodes: Record<number, number | "off">): ClusterNodes {
  const describe = (id: number) => {
    const level = nodes[id]!;
    if (level === "off") return Promise.reject(new Error("unavailable"));
    const features = [{ name: "new.version", maxLevel: level }];
    return Promise.resolve({ given: [], loggers: [], features });
  };
  const ids = Object.keys(nodes).map(Number);
  return {
    peers: { node: (id: number) => ({ describe: () => describe(id) }) } as unknown as ClusterNodes["peers"],
    nodeId: 201,
    heartbeats: new Map(),
    image: () => ({
      brokers: new Map(ids.map((id) => [id, { epoch: 7 }])) as never,
      features: new Map([["group.version", 0]]),
    }),
    controllers: () => [201],
  };
}
const wanted = (feature: string, maxVersionLevel: number) => [{ feature, maxVersionLevel }];

it("names the nodes whose release does not support a level", async () => {
  expect(await unsupportedLevels(clusterOf({ 1: 1, 2: 1 }), wanted("new.version", 1))).toBeUndefined();
  const problem = await unsupportedLevels(clusterOf({ 1: 1, 2: 0, 3: "off" }), wanted("new.version", 1));
  expect(problem).toMatch(/^node 2 runs a release that does not support new.version 1: .*; node 3 does not respond/);
  expect(await unsupportedLevels(clusterOf({ 1: 1, 2: 2 }), wanted("new.version", 2))).toMatch(/^node 1 [^;]*$/);
});

it("asks nobody about levels that every release supports", async () => {
  const levels = [...wanted("group.version", 1), ...wanted("share.version", 2), ...wanted("streams.version", 1)];
  expect(await unsupportedLevels(clusterOf({ 1: "off" }), levels)).toBeUndefined();
});

it("takes the release of a node that cannot be called from a heartbeat of its current registration", async () => {
  const cluster = clusterOf({ 1: "off" });
  const release = { features: [{ name: "new.version", maxLevel: 1 }] };
  cluster.heartbeats.set(1, { nodeEpoch: 6, release });
  expect(await unsupportedLevels(cluster, wanted("new.version", 1))).toMatch(/^node 1 does not respond/);
  cluster.heartbeats.set(1, { nodeEpoch: 7, release: { features: [] } });
  expect(await unsupportedLevels(cluster, wanted("new.version", 1))).toMatch(/^node 1 runs a release that does not/);
  cluster.heartbeats.set(1, { nodeEpoch: 7, release });
  expect(await unsupportedLevels(cluster, wanted("new.version", 1))).toBeUndefined();
});

it("does not wait for an ephemeral node that has ended", async () => {
  const brokers = new Map([[1, { fenced: true, endpoints: new Map([[EPHEMERAL_MARKER, {}]]) }]]) as never;
  const cluster = { ...clusterOf({ 1: "off" }), image: () => ({ brokers, features: new Map() }) };
  expect(await unsupportedLevels(cluster, wanted("new.version", 1))).toBeUndefined();
});
