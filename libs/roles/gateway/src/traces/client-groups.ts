// Finds the consumer group of a connection, so that a trace can name the group to which a record was delivered.
// Kafka's Fetch request does not name its group, and several programs on one host often have their library's default client id.
// A connection therefore counts as a member's only if all of this holds for a partition that it receives:
// - One group has members with its client id and host, and one of them is assigned the partition.
// - It does not read below the group's committed offset.
// - No other connection with that client id and host fetches the partition, at this gateway or at another one.
import { BoundedMap } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { hasRole, isActive } from "@moldau/metadata";
import { sleep } from "@moldau/timers";
import type { Call } from "../requests/call";
import type { Fetched, Fetcher, TopicReading } from "./fetcher";

const RESPONSE_MS = 2_000;
/** Identified connections are reported to the coordinators again too, so that other gateways learn of them. */
const REPEAT_MS = 5_000;
/** A member that has just been assigned the partition begins to fetch within this time. */
const SETTLE_MS = 500;
/** A connection that has not been identified may have delivered during a rebalance. */
const RETRY_MS = 1_000;
const TOPICS_MAX = 1_000;

interface Delivery {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

type Request = Pick<Call, "client" | "clientId" | "requester" | "signal" | "startedMs" | "targetNode">;

export class ClientGroups {
  readonly #byName = new Map<string, Set<Fetcher>>();

  constructor(private readonly context: Pick<RoleContext<"gateway">, "nodeId" | "observer" | "peers">) {}

  /** Call it for every Fetch request. After a connection's first one, it only stores a reference. */
  noteFetch(call: Request, fetched: Fetched): void {
    const { fetcher } = call.client;
    if (fetcher === undefined) this.#add(call, fetched);
    else fetcher.lastFetch = fetched;
  }

  /** Returns undefined if the connection is not known to be a member's. Never rejects. */
  async of(call: Request, delivery: Delivery): Promise<string | undefined> {
    const { fetcher } = call.client;
    if (fetcher === undefined) return undefined;
    const topics = (fetcher.topics ??= new BoundedMap(TOPICS_MAX));
    const reading = topics.get(delivery.topic) ?? { delivered: new Set(), nextLookupMs: -Infinity };
    topics.set(delivery.topic, reading);
    reading.delivered.add(delivery.partition);
    if (call.startedMs >= reading.nextLookupMs) {
      reading.nextLookupMs = Infinity;
      reading.lookup = this.#identify(call, reading, delivery).then(() => {
        reading.nextLookupMs = call.startedMs + (reading.member ? REPEAT_MS : RETRY_MS);
      });
    }
    if (reading.member === undefined) await reading.lookup;
    return reading.member?.groupId;
  }

  #add({ client, clientId, requester, signal, targetNode }: Request, lastFetch: Fetched): void {
    if (signal.aborted) return;
    const name = `${targetNode} ${requester.host} ${clientId ?? ""}`;
    const namesakes = this.#byName.get(name) ?? new Set();
    const fetcher = (client.fetcher = { namesakes, lastFetch });
    this.#byName.set(name, namesakes.add(fetcher));
    const remove = () => {
      if (namesakes.delete(fetcher) && namesakes.size === 0) this.#byName.delete(name);
    };
    signal.addEventListener("abort", remove, { once: true });
  }

  /**
   * Sets `reading.member` if the conditions at the top of this file hold. `namesakes` are the connections with the same
   * client id and host.
   */
  async #identify(call: Request, reading: TopicReading, delivery: Delivery): Promise<void> {
    const fetcher = call.client.fetcher!;
    const { topic, partition, offset } = delivery;
    const partitions = partitionsOf(fetcher, topic);
    const others = new Set(reading.member ? [] : fetcher.namesakes);
    // This request precedes the response to the consumer, and therefore its commit of these records.
    const holder = await this.#holderOf(call, delivery, partitions);
    if (reading.member || !holder || holder.isFetchedElsewhere || offset < holder.committedOffset) return;
    await sleep(SETTLE_MS, { ref: false });
    if ((await this.#holderOf(call, delivery, partitions))?.isFetchedElsewhere) return;
    for (const other of fetcher.namesakes) others.add(other);
    others.delete(fetcher);
    for (const other of others) {
      const theirs = other.topics?.get(topic);
      // A member that has paused the partition no longer fetches it.
      if (theirs?.delivered.has(partition) && (theirs.member ?? holder).memberId === holder.memberId) return;
      if (partitionsOf(other, topic).includes(partition)) return;
    }
    reading.member = holder;
  }

  /**
   * Asks all coordinators for the member with this client id and host that is assigned the partition. Returns undefined
   * unless exactly one group has such clients.
   */
  async #holderOf({ clientId, requester }: Request, { topic, partition }: Delivery, partitions: number[]) {
    const { nodeId, observer, peers } = this.context;
    const request = { clientId: clientId ?? "", clientHost: requester.host, topic, partitions };
    const call = { traceparent: "", deadlineMs: RESPONSE_MS, callerNodeId: nodeId };
    const coordinators = [...observer.image.brokers.values()].filter(
      (node) => isActive(node) && hasRole(node, "coordinator"),
    );
    try {
      const replies = await Promise.all(
        coordinators.map((node) => peers.coordinator(node.nodeId).findGroups(request, call)),
      );
      const [groupId, ...further] = new Set(replies.flatMap(({ groupIds }) => groupIds));
      const held = replies.flatMap((reply) => reply.held).find((each) => each.partition === partition);
      return held && groupId !== undefined && further.length === 0 ? { groupId, ...held } : undefined;
    } catch {
      // A coordinator is unavailable. The responses of the others could name the wrong group.
      return undefined;
    }
  }
}

function partitionsOf({ lastFetch }: Fetcher, topic: string): number[] {
  return lastFetch.partitions().flatMap(({ topicName, partition }) => (topicName === topic ? partition : []));
}
