import { InvariantError, type NodeId } from "@moldau/base";
import {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  NodeDefinition,
  QuorumDefinition,
} from "@moldau/contracts";
import {
  CallGuard,
  type ClusterRole,
  implementationOf,
  type Peers,
  type Service,
  type ServiceDefinition,
  serviceOf,
} from "@moldau/rpc";

/**
 * Applies the access table to the calls of one role, as if the role were a process with a certificate of its own. Unlike
 * the types, this also checks what each request claims about its sender. A forbidden call is reported to `onViolation`
 * instead of failing, because callers retry such failures, and the run might pass.
 */
export function guardedPeers(
  peers: Peers,
  { nodeId, role, processRoles }: { nodeId: NodeId; role: ClusterRole; processRoles: readonly ClusterRole[] },
  onViolation: (error: Error) => void,
): Peers {
  const stubs = new WeakMap<object, object>();

  function guarded<D extends ServiceDefinition>(definition: D, service: Service<D>): Service<D> {
    const known = stubs.get(service);
    if (known !== undefined) return known as Service<D>;
    const report = (reason: string) => onViolation(new InvariantError(`a secured cluster would reject ${reason}`));
    const stub = serviceOf(definition, ({ key }) => {
      // The roles of a node share one registration, which names them all.
      const roles = key === "registerNode" ? processRoles : [role];
      const guard = new CallGuard({ clusterId: undefined, nodeId, roles }, definition, report);
      return (request, call) => {
        guard.refuses(key, request);
        return implementationOf(service)[key]!(request, call);
      };
    });
    stubs.set(service, stub);
    return stub;
  }

  return {
    ...peers,
    broker: (id) => guarded(BrokerDefinition, peers.broker(id)),
    coordinator: (id) => guarded(CoordinatorDefinition, peers.coordinator(id)),
    controller: () => guarded(ControllerDefinition, peers.controller()),
    quorum: (id) => guarded(QuorumDefinition, peers.quorum(id)),
    node: (id) => guarded(NodeDefinition, peers.node(id)),
  };
}
