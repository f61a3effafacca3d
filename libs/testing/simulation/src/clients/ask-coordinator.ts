import { shardOf } from "@moldau/base";
import type { RequestEvent } from "@moldau/history";
import { apis, Reader, Writer } from "@moldau/protocol";
import { kafkaCall } from "./admin";
import type { Client } from "./client";

/** An API in the version that a client uses. */
export interface CoordinatorApi<Q, R> {
  readonly key: number;
  readonly version: number;
  write(writer: Writer, message: Q, version: number): void;
  read(reader: Reader, version: number): R;
}

const TIMEOUT_MS = 4_000;
/** Longer than any answer may take, including pauses, dead brokers and a shard that has to be loaded again. */
const RETRY_FOR_MS = 25_000;

/** A group or transactional id, and the topic with its shard. */
interface CoordinatorKey {
  readonly shardTopic: string;
  readonly id: string;
}

/** Sends a request to the owner of a group's or transactional id's shard. Undefined: there is no owner, or no answer. */
export async function askCoordinator<Q, R>(
  client: Client,
  asked: CoordinatorKey,
  api: CoordinatorApi<Q, R>,
  request: NoInfer<Q>,
): Promise<R | undefined> {
  return ask(client, asked, api, request, TIMEOUT_MS);
}

/**
 * Sends the same request twice without waiting for the first answer, as some clients do. Both answers are recorded as required;
 * the later one counts.
 */
export async function askCoordinatorTwice<Q, R>(
  client: Client,
  asked: CoordinatorKey,
  api: CoordinatorApi<Q, R>,
  request: NoInfer<Q>,
): Promise<R | undefined> {
  const [first, second] = await Promise.all([
    ask(client, asked, api, request, RETRY_FOR_MS),
    ask(client, asked, api, request, RETRY_FOR_MS),
  ]);
  return second ?? first;
}

async function ask<Q, R>(
  client: Client,
  { shardTopic, id }: CoordinatorKey,
  api: CoordinatorApi<Q, R>,
  request: Q,
  timeoutMs: number,
): Promise<R | undefined> {
  const { time, record } = client.options;
  const { image } = client.observer;
  const topic = image.topicsByName.get(shardTopic);
  if (topic === undefined) return undefined;
  const owner = image.shardOwner(topic.id, shardOf(id, topic.partitions.length))?.ownerId ?? -1;
  if (owner < 0) return undefined;
  const writer = new Writer();
  api.write(writer, request, api.version);
  const invokeMs = time.nowMs;
  const note = (kind: RequestEvent["outcome"]["kind"]): void => {
    if (timeoutMs !== RETRY_FOR_MS) return;
    const outcome = { kind, endMs: time.nowMs };
    const what = `${apis.get(api.key)?.name} of ${id}`;
    record({ type: "request", process: client.name, node: owner, request: what, invokeMs, outcome });
  };
  try {
    const call = kafkaCall(api.key, api.version, writer.toBytes());
    const answer = await client.peers.coordinator(owner).handle(call, client.call(timeoutMs));
    note("answered");
    return answer.errorCode ? undefined : api.read(new Reader(answer.body), api.version);
  } catch {
    note(time.nowMs - invokeMs < timeoutMs ? "peer-gone" : "unanswered");
    return undefined;
  }
}
