import type { BrokerDefinition, ControllerDefinition, QuorumDefinition } from "@moldau/contracts";
import { CallGuard } from "@moldau/node-access";
import type { ClusterRole, ServiceFor } from "./role-peers";

// The compiler checks this spec: a `Record` needs each permitted method, and accepts no other.
type Methods<Service> = Record<keyof Service, true>;

it("gives a role the methods of its rows in the access table", () => {
  const ofBroker: Methods<ServiceFor<typeof BrokerDefinition, "controller">> = {
    alterReplicaLogDirs: true,
    reportLoad: true,
    describeReplicas: true,
  };
  // @ts-expect-error Only gateways and controllers forward Kafka requests to the controller.
  const forwarding: keyof ServiceFor<typeof ControllerDefinition, "coordinator"> = "handle";
  // @ts-expect-error Only controllers vote.
  const voting: keyof ServiceFor<typeof QuorumDefinition, "gateway"> = "step";
  const identity = (role: ClusterRole) => ({ clusterId: undefined, nodeId: 1, roles: [role] });
  const rejects = (role: ClusterRole, name: string, method: string) =>
    new CallGuard(identity(role), { name, fullName: `moldau.v1.${name}` }, () => undefined).refusesMethod(method) !==
    undefined;
  expect(Object.keys(ofBroker).filter((method) => rejects("controller", "Broker", method))).toEqual([]);
  expect(rejects("coordinator", "Controller", forwarding)).toBe(true);
  expect(rejects("gateway", "Quorum", voting)).toBe(true);
});
