// The attributes of a request's span. Source: OpenTelemetry's semantic conventions for messaging, Kafka, clients and errors.
import { hostname } from "node:os";
import { ApiKey } from "@moldau/protocol";
import type { Attributes } from "@moldau/telemetry";
import type { Gateway } from "../gateway";
import type { Call } from "./call";

const TOPICS_MAX = 16;
/** Clients choose these texts, and a process keeps thousands of spans. */
const TEXT_LENGTH_MAX = 256;
const TOPIC_NAME = /^[\w.-]{1,249}$/;

/** OpenTelemetry's name and type for what a client does with the request. */
const operations: ReadonlyMap<number, readonly [name: string, type: string]> = new Map([
  [ApiKey.Produce, ["send", "send"]],
  [ApiKey.Fetch, ["poll", "receive"]],
  [ApiKey.ShareFetch, ["poll", "receive"]],
  [ApiKey.ShareAcknowledge, ["ack", "settle"]],
  [ApiKey.OffsetCommit, ["commit", "settle"]],
  [ApiKey.TxnOffsetCommit, ["commit", "settle"]],
]);

interface NamedTopic {
  readonly name?: string | null;
  readonly topic?: string;
  readonly topicName?: string;
  readonly topicId?: string;
}

/** The fields in which Kafka's requests name their topics and groups. */
interface Names {
  readonly topics?: readonly (NamedTopic | string)[] | null;
  readonly topicData?: readonly NamedTopic[];
  readonly groupId?: string | null;
  readonly groups?: readonly ({ readonly groupId?: string } | string)[] | null;
  readonly transactionalId?: string | null;
  readonly groupIds?: readonly string[];
  readonly groupsNames?: readonly string[];
  /** FindCoordinator has one key, or a list of them. */
  readonly keyType?: number;
  readonly key?: string;
  readonly coordinatorKeys?: readonly string[];
}

const GROUP_KEY = 0;
const TRANSACTION_KEY = 1;

/** What the attributes need of a request. One that could not be read has only these fields. */
export type Described = Pick<Call, "apiKey" | "clientId" | "client" | "requester" | "failure"> &
  Partial<Pick<Call, "version" | "decoded" | "fetchSession">>;

export function attributesOf(call: Described, gateway: Gateway): Attributes {
  const { apiKey, client, requester, failure } = call;
  const topics = topicsOf(call, gateway);
  const [name, type] = operations.get(apiKey) ?? [];
  const all = {
    "messaging.system": "kafka",
    "messaging.operation.name": name,
    "messaging.operation.type": type,
    "kafka.api_version": call.version,
    "messaging.destination.name": topics.length === 1 ? topics[0] : undefined,
    "moldau.topics": topics.length > 1 ? topics.join() : undefined,
    "messaging.consumer.group.name": shortened(groupOf(call)),
    "messaging.kafka.transactional.id": shortened(transactionalIdOf(call)),
    "messaging.client.id": shortened(call.clientId) ?? "",
    "user.name": shortened(requester.principal),
    "user_agent.name": shortened(client.softwareName),
    "user_agent.version": shortened(client.softwareVersion),
    "client.address": client.address ?? (requester.host || undefined),
    "client.port": client.port || undefined,
    "moldau.tenant": client.tenantTraffic?.name,
    "error.type": failure?.type,
    "kafka.error_code": failure?.errorCode,
    "moldau.node.id": gateway.context.nodeId,
    "host.name": hostname(),
    "messaging.kafka.cluster.id": gateway.image.clusterId || undefined,
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as Attributes;
}

/** Equal for the requests of one application for the same topics or group. */
export function callerOf(call: Described, gateway: Gateway): string {
  const { requester, clientId } = call;
  const names = [requester.principal, requester.host, clientId, groupOf(call), transactionalIdOf(call)].map(shortened);
  return [...names, ...topicsOf(call, gateway)].join();
}

/** The first topics of a request; only the topic with the error, if there is one. */
function topicsOf({ decoded, fetchSession, failure }: Described, { image }: Gateway): string[] {
  const { topics, topicData } = (decoded ?? {}) as Names;
  const named = failure?.topic ? [failure.topic] : (fetchSession?.partitions() ?? topics ?? topicData ?? []);
  const names = new Set<string>();
  for (const each of named as Iterable<NamedTopic | string>) {
    const { name, topic, topicName, topicId = "" }: NamedTopic = typeof each === "string" ? { name: each } : each;
    const found = name || topic || topicName || image.topicsById.get(topicId)?.name;
    if (found && TOPIC_NAME.test(found) && names.add(found).size === TOPICS_MAX) break;
  }
  return [...names];
}

function groupOf({ decoded }: Described): string | undefined {
  const names = (decoded ?? {}) as Names;
  const only = onlyOf(names.groups ?? names.groupIds ?? names.groupsNames);
  return names.groupId || keyOf(names, GROUP_KEY) || (typeof only === "string" ? only : only?.groupId);
}

function transactionalIdOf({ decoded }: Described): string | undefined {
  const names = (decoded ?? {}) as Names;
  return names.transactionalId || keyOf(names, TRANSACTION_KEY);
}

function keyOf({ keyType, key, coordinatorKeys }: Names, wantedType: number): string | undefined {
  return keyType === wantedType ? key || onlyOf(coordinatorKeys) : undefined;
}

function onlyOf<T>(list: readonly T[] | undefined): T | undefined {
  return list?.length === 1 ? list[0] : undefined;
}

/** A slice would keep the whole text in memory, so it is copied. */
function shortened(text: string | null | undefined): string | undefined {
  if (!text) return undefined;
  return text.length <= TEXT_LENGTH_MAX ? text : Buffer.from(text.slice(0, TEXT_LENGTH_MAX)).toString();
}
