import { withNodeNames } from "@moldau/base";
import type { MetadataImage } from "./image";
import { EPHEMERAL_MARKER } from "./markers";
import { nodeNamesOf } from "./node-names";

type Node = [nodeId: number, role: string, hosts: Record<string, string>, port?: number];

function namesOf(...nodes: Node[]): Record<number, string> {
  const registered = nodes.map(([nodeId, role, hosts, port = 9092]) => {
    const endpoints = new Map(Object.entries(hosts).map(([name, host]) => [name, { host, port }]));
    return [nodeId, { nodeId, roles: [role], endpoints }] as const;
  });
  return Object.fromEntries(nodeNamesOf({ brokers: new Map(registered) } as unknown as MetadataImage));
}

const onMachine = (host: string) => ({ SSL: "balancer", RPC: "10.0.0.7", [EPHEMERAL_MARKER]: host });

it("names gateways and ephemeral coordinators by their machines, not by their load balancer", () => {
  expect(
    namesOf(
      [1, "broker", { SSL: "data-1" }],
      [2, "coordinator", { RPC: "groups-1" }],
      [3, "coordinator", onMachine("groups-2")],
      [4, "gateway", onMachine("edge-1")],
      [5, "gateway", { SSL: "balancer", RPC: "edge-2" }],
      [6, "gateway", { SSL: "edge-3" }],
      [7, "gateway", {}],
    ),
  ).toEqual({ 3: "groups-2", 4: "edge-1", 5: "edge-2", 6: "edge-3" });
});

it("tells the nodes of one machine apart", () => {
  const edge = onMachine("edge");
  expect(namesOf([1, "gateway", edge, 9192], [2, "gateway", edge], [3, "gateway", edge])).toEqual({
    1: "edge:9192",
    2: "edge#2",
    3: "edge#3",
  });
});

it("replaces only known, generated ids in a text", () => {
  const nodes = [301, 1_768_734_825].map((nodeId) => ({ nodeId, name: "edge-1" }));
  expect(withNodeNames("301, 1768734825, 1768734826, 17687348250", nodes)).toBe("301, edge-1, 1768734826, 17687348250");
});
