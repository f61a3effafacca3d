import type { UpdateMode } from "./definition";
import { judgementOf } from "./refused-keys";

/** Kafka's keys that have no definition here, but that Kafka can change while its brokers run. */
const clusterWide: readonly RegExp[] = [
  /^remote\.log\.index\.file\.cache\.total\.size\.bytes$/,
  /^remote\.log\.manager\.(expiration|follower)\.thread\.pool\.size$/,
  /^share\.coordinator\.cached\.buffer\.max\.bytes$/,
];

/** Keys that only Kafka's authorizer reads, at its start. Kafka's brokers accept dynamic values for them, which have no effect. */
const ofAuthorizer = /^(super\.users|allow\.everyone\.if\.no\.acl\.found|early\.start\.authorizer)$/;

export function isOfAuthorizer(key: string): boolean {
  return ofAuthorizer.test(key);
}

/** Security keys that Kafka changes only for a listener, by its name. Source: SslConfigs.RECONFIGURABLE_CONFIGS. */
const ofListener = /^ssl\.(key\.password|keystore\..+|truststore\..+)$/;

/** Whether a key may change only as `listener.name.NAME.KEY`. */
export function needsListenerPrefix(key: string): boolean {
  return ofListener.test(key);
}

/** How a broker key without a definition may change in Kafka; undefined for a key that Kafka does not know, and so accepts. */
export function modeOfUndefined(key: string): UpdateMode | undefined {
  if (withoutListener(key) !== undefined) return undefined;
  if (clusterWide.some((pattern) => pattern.test(key))) return "cluster-wide";
  const judgement = isOfAuthorizer(key) ? undefined : judgementOf(key, "");
  return judgement === undefined || judgement.kind === "unknown" ? undefined : "read-only";
}

/** The key without `listener.name.NAME.`; undefined if it has no such prefix. */
export function withoutListener(key: string): string | undefined {
  return /^listener\.name\.[^.]*\.(.*)$/.exec(key)?.[1];
}

/** Whether a key of a listener may also be set for all brokers. Source: DynamicBrokerConfig. */
export function isClusterWideOfListener(key: string): boolean {
  return ["max.connections", "max.connection.creation.rate", "num.network.threads"].includes(key);
}
