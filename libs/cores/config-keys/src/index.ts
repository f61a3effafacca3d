export { brokerProblem } from "./checks/broker-problem";
export { contradiction, dependsOnOthers, ineffectiveKey, isOfListeners } from "./checks/dynamic-keys";
export { listenerProblems, protocolsOf } from "./checks/listener-problems";
export { checkResource, definitionsOf, type ResourceProblem, type WantedConfig } from "./checks/resource-problem";
export { securityProblems } from "./checks/security-problems";
export { remoteStorageProblems } from "./checks/tiering-problems";
export { unknownBrokerKey } from "./checks/unknown-key";
export type * from "./config";
export { CLIENT_METRICS_INTERVAL_MS } from "./definitions/client-metrics-definitions";
export {
  canonicalValue,
  type ConfigDefinition,
  type ConfigType,
  type Importance,
  scaled,
  splitList,
  type Synonym,
  unitOf,
  type UpdateMode,
  validateValue,
} from "./definitions/definition";
export * from "./definitions/definitions";
export { type KeyReaders, readersOf, roleNames } from "./definitions/key-readers";
export { listenerKeyOf } from "./definitions/listener-keys";
export type { ShareOffsetReset } from "./definitions/offset-reset";
export { judgementOf } from "./definitions/refused-keys";
export type { MirrorRule } from "./definitions/topic-key";
export * from "./describe-configs";
export { acceptable, type DynamicLayers, IGNORE } from "./dynamic-layers";
export { settingsAgainstStored, settingsForOtherRoles } from "./ineffective-settings";
export { declaredListeners, type ListenerSecurity, listenerSecurity, type SecurityProtocol } from "./listener-security";
export { type ShareGroupConfig, shareGroupConfigOf } from "./share-group-config";
export { KEY_LENGTH_MIN } from "./definitions/restore-definitions";
export * from "./shared-settings";
export { TopicConfig } from "./topic-config";
