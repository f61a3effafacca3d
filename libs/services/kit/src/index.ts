export { auditChange } from "./audit";
export type * from "./settings/declared-keys";
export { BodyBudget, parseJson, readBody, readJson } from "./body";
export { createForwarder, type Forwarder, type ForwardOptions, isForwarded } from "./forward";
export { HttpError } from "./http-error";
export {
  createHttpServer,
  type HttpServer,
  listen,
  type Listener,
  type ListenOptions,
  type ServerOptions,
  urlOf,
} from "./listen";
export {
  ANONYMOUS,
  type Caller,
  createAuthenticator,
  type Authenticator,
  type AuthenticatorOptions,
} from "./authenticator";
export { createServiceMetrics, type ServiceMetrics } from "./metrics";
export { isLoopback, rejectCrossSiteRequests } from "./cross-site";
export {
  type CompletedRequest,
  type Exchange,
  createHandler,
  type Handler,
  type HandlerOptions,
  type Method,
  Reply,
  type Route,
  sendError,
} from "./routes";
export { checkPlainListeners, rejectPasswordsInClear } from "./passwords-in-clear";
export { type CallerPermissions, CLUSTER, PermissionCache } from "./permission-cache";
export { reportFailedStart, reportToCluster, type ServiceIdentity } from "./report-to-cluster";
export { Properties, type SettingSources } from "./settings/properties";
export * from "./settings/service-settings";
export { type TlsSettings, tlsSettingsOf } from "@moldau/tls";
export { type LoadedModule, loadModules, type ProvidedModules } from "./load-modules";
export type { Log, ServiceTelemetry, StandaloneHost } from "./log";
export * from "./start-service";
export { CompactedTopic, type CompactedTopicOptions, type StoredRecord, type Write } from "./store/compacted-topic";
export { Condition } from "./store/condition";
export { ensureCompactedTopic, type TopicLayout } from "./store/ensure-topic";
export { type Candidate, type ElectionProtocol, stickyElection } from "./store/election-protocol";
export { type CreateError, createHttpError, NotLeader, type StoreFailure } from "./store/failures";
export { type ElectionOptions, LeaderElection } from "./store/leader-election";
export { LeaderForwarder, type LeaderForwarderOptions } from "./store/leader-forwarder";
export { type StoreTopic, TopicStore, type TopicStoreOptions } from "./store/topic-store";
export { validateBody, validateInput } from "./validate";
export { tracesRoute } from "./traces-route";
export { type FinishedSpan, type RecordSpans, RecordTracer, type TracedRecord } from "@moldau/telemetry";
export { spansOfTenant } from "./tenant-spans";
export { visibleSpans } from "./visible-spans";
export { openUnlessStandby } from "./standby";
