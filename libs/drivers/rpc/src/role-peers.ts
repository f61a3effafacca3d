import type {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  NodeDefinition,
  QuorumDefinition,
} from "@moldau/contracts";
import type { NodeId } from "@moldau/base";
import type { PermittedMethod, RoleName } from "@moldau/node-access";
import type { Peers, Service } from "./service";

/** The roles that a process of the cluster can run. */
export type ClusterRole = Exclude<RoleName, "monitor">;

type Definition =
  | typeof BrokerDefinition
  | typeof ControllerDefinition
  | typeof CoordinatorDefinition
  | typeof NodeDefinition
  | typeof QuorumDefinition;

/** The methods of a service that the access table permits to `Caller`. */
export type ServiceFor<D extends Definition, Caller extends ClusterRole> = Pick<
  Service<D>,
  PermittedMethod<D["fullName"], Caller> & keyof Service<D>
>;

/**
 * `Peers` as a role sees them. A call that a peer would reject because of the role's certificate does not compile, so it
 * cannot work in one process and fail in a secured cluster. Code that several roles share names their union.
 */
export type PeersOf<Caller extends ClusterRole> = Pick<Peers, "probe" | "learnControllers" | "onPeer"> &
  Pick<Peers, [Caller] extends ["broker"] ? "openStream" : never> & {
    broker(nodeId: NodeId): ServiceFor<typeof BrokerDefinition, Caller>;
    coordinator(nodeId: NodeId): ServiceFor<typeof CoordinatorDefinition, Caller>;
    controller(): ServiceFor<typeof ControllerDefinition, Caller>;
    quorum(nodeId: NodeId): ServiceFor<typeof QuorumDefinition, Caller>;
    node(nodeId: NodeId): ServiceFor<typeof NodeDefinition, Caller>;
  };
