export { type AdminServer, type AdminSource, ListenError, startAdminServer } from "./admin-server";
export { type Access, openAccess } from "@moldau/security";
export { type AccessParts, configuredAclPolicy, createAccess, withConfiguredSettings } from "./access";
export { auditedNames, type AuditEvent, type AuditLog } from "@moldau/telemetry";
export { type ConsoleMount, type LoadConsole, mountConsole } from "./console/mount-console";
export type { ClientFlow, GatheredFacts, GroupFacts, ServiceSighting } from "@moldau/health";
export { connectAsController } from "./connect-as-controller";
export { followDynamicConfig } from "./follow-dynamic-config";
export { type HostOptions, type NodeSpec, type RunningHost, startHost, systemEnvironment } from "./host";
export { httpNamesOf } from "./http-names";
export { LoopTurn, mapInTurns, TURN_PARTS } from "./loop-turn";
export * from "./mirror-agent";
export { sortInTurns } from "./sort-in-turns";
export { linkToParent, type FromChild, type FromParent, type ParentLink } from "./process/parent-link";
export { seesOwnRegistration } from "./registration/own-registration";
export {
  advertisedAddress,
  advertisedEndpoints,
  type NodeRegistration,
  type NodeRegistrationOptions,
  RegistrationRefused,
  startNodeRegistration,
} from "./registration/node-registration";
export {
  type Listener,
  controllersOf,
  interBrokerListenerOf,
  isEveryAddress,
  isForControllers,
  nameOfQuorumListener,
  parseListeners,
  parseVoters,
} from "./parse-listeners";
export {
  exitStatusOf,
  type ProcessLife,
  type RunningProcess,
  runMain,
  runUntilStopped,
  UsageError,
} from "./process/process-life";
export { type ProducerIds, startProducerIds } from "./producer-ids";
export { repeatReport } from "./repeat-report";
export type { Environment, HostContext, Role, RoleContext, RunningRole } from "./role";
export { serverCommand, type ServerCommandOptions, splitOption } from "./process/server-command";
export { refuseDataOfKafka } from "./kafka-data";
export { isOfKafka, nodeOfKafka } from "./kafka-node";
export { SharedPort } from "./shared-port";
export { checkCopiedDisks, hasCopiedDisks, markOriginalDisks, type NodeDirectories } from "./copied-disks";
export { type StopTimes, stopTimes } from "./process/stop-times";
export { clusterIdIn } from "./protection/own-cluster";
export { exitProcess } from "./process/exit-process";
export { automaticProcessCount, heapOptions, processMemoryBytes } from "./process/resource-limits";
export { chooseFreePorts } from "./process/free-ports";
export {
  type ClusterShape,
  keysOfOneNode,
  type NodePlan,
  formatControllers,
  planTopology,
  type RoleName,
  TopologyError,
} from "./topology";
export { type NodeIdentity, identityOf, identityUri, alternativeNames, roleNames } from "@moldau/rpc";
export { Accounts } from "./logins/accounts";
export { AuthenticationPostponed } from "./logins/authentication-postponed";
export { javaProperty, readLoginFile } from "./logins/java-options";
export { LoginSettings, type LoginSources } from "./logins/login-settings";
export { PasswordHashing } from "./logins/password-hashing";
export { principalRulesOf } from "./logins/principal-rules";
export {
  createServiceAccount,
  SERVICE_USER,
  type ServiceAccount,
  serviceCredentialsOf,
} from "./logins/service-account";
export { dynamicTlsKeys } from "./protection/listener-stores";
export { certifyLocalNodes, certifySiblings } from "./protection/local-certificates";
export { nodeCertificateFiles } from "./protection/node-certificate";
export { mergeMetrics } from "./process/merge-metrics";
export { within } from "@moldau/timers";
export { reportWaiting } from "./process/report-waiting";
export { storeWorkloadChanges } from "./store-workload-changes";
export { entryChecksum } from "@moldau/metadata-observer";
export { LedgerExchange } from "./ledger-exchange";
export { TenantMeter } from "./tenant-meter";
export type { ActivityReport, GatewayClients } from "./console/cluster-activity";
