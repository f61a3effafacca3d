export type { ListenerCredentials, ListenerStores, PeerGate, ProvenPeer } from "./access/listener-security";
export { Callbacks } from "./connections/callbacks";
export type { OwnedPeers, PeerListeners, PeersOptions } from "./peers";
export { createPeers } from "./peers";
export type { LocalServices, OfferedService } from "./registry";
export { createServiceRegistry } from "./registry";
export type { ClusterRole, PeersOf, ServiceFor } from "./role-peers";
export type { RpcLoad, RpcServer, RpcServerOptions } from "./server";
export { closedGate, startRpcServer } from "./server";
export { judge, type PeerVerdict } from "./access/peer-certificate";
export { tlsServer } from "./access/tls-server";
export type { CertificateFacts, ClusterTls, Refusal } from "./access/cluster-tls";
export {
  alternativeNames,
  type NodeIdentity,
  identityOf,
  identityUri,
  parseIdentityUri,
  type RoleName,
  roleNames,
} from "@moldau/node-access";
export type {
  CallContext,
  ControllerAddress,
  PeerEvent,
  Peers,
  PeerState,
  ProbeOutcome,
  RpcAddress,
  Service,
  ServiceRegistry,
} from "./service";
export { MessageTooLong, noContext, PeerUnavailable, RemoteError } from "./service";
export type { WireOptions } from "./wire-options";
export type { StreamAcceptor, StreamReceiver, StreamSender } from "./streams/stream";
export { CoalescedWrite } from "@moldau/net";
// For other transports, such as a simulated network.
export { CallGuard } from "@moldau/node-access";
export { followController } from "./controller-route";
export { implementationOf, methodsOf, serviceOf, type Method, type ServiceDefinition } from "./method";
export { PeerStates } from "./peer-states";
export { openLocalStream } from "./streams/local-stream";
export { onLookupFailure } from "./connections/lookup";
export { probeAddress } from "./connections/probe-address";
