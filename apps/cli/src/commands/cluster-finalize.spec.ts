import type { Admin, FeatureLevels } from "@moldau/client";
import { levelsToRaise } from "./cluster-finalize";

const range = (name: string, max: number) => ({ name, min: 0, max });

/** A cluster of nodes with these supported levels of "new.version"; all also know kraft.version 1. */
function clusterOf(supported: Record<number, number | undefined>): Admin {
  const levels = (nodeId: number): FeatureLevels => ({
    finalizedEpoch: 1,
    finalized: [range("group.version", 1)],
    supported: [
      range("group.version", 1),
      range("kraft.version", 1),
      ...(supported[nodeId] === undefined ? [] : [range("new.version", supported[nodeId])]),
    ],
  });
  return {
    describeCluster: () => Promise.resolve({ nodes: Object.keys(supported).map((id) => ({ nodeId: Number(id) })) }),
    describeFeatures: (nodeId: number) => Promise.resolve(levels(nodeId)),
  } as unknown as Admin;
}

it("raises what the release supports, and leaves the quorum's own feature alone", async () => {
  expect(await levelsToRaise(clusterOf({ 1: 2, 2: 2 }))).toEqual([{ name: "new.version", from: 0, to: 2 }]);
  expect(await levelsToRaise(clusterOf({ 1: 0 }))).toEqual([]);
});

it("names the nodes that lack a level", async () => {
  await expect(levelsToRaise(clusterOf({ 1: 2, 2: 1, 3: undefined }))).rejects.toThrow(
    "2 nodes (2, 3) do not support new.version 2",
  );
});
