import { KafkaError, partitionKey, type NodeId, type Uuid } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { type SharePartitionId, shareStateOwner } from "@moldau/metadata";
import {
  ApiKey,
  Reader,
  readReadShareGroupStateResponse,
  readWriteShareGroupStateResponse,
  Writer,
  writeReadShareGroupStateRequest,
  writeWriteShareGroupStateRequest,
} from "@moldau/protocol";
import type { StateBatch } from "@moldau/share-partition";

const DEADLINE_MS = 6_000;
/**
 * The longest string in Kafka's protocol. A client's group id can exceed it, because each byte that is not valid UTF-8 becomes a
 * character of three bytes.
 */
const STRING_BYTES_MAX = 32_767;

export interface StateRead {
  readonly partition: number;
  readonly leaderEpoch: number;
  /** Requests one page of ranges, from this offset on. */
  readonly pageOffset?: number;
  /** The coordinator truncates a state that is older than one of these unclean elections. */
  readonly rewinds?: readonly { leaderEpoch: number; atMs: number; offset: number }[];
}

export interface StateUpdate extends StateRead {
  readonly stateEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
  readonly stateBatches: StateBatch[];
}

export interface Outcome {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

/** Only `errorCode` is set after a failure. */
export interface ReadOutcome extends Outcome {
  readonly stateEpoch?: number;
  readonly startOffset?: number;
  readonly stateBatches?: readonly StateBatch[];
  readonly hasMore?: boolean;
}

/** Whether the call may succeed if it is repeated. All other errors mean that this leader's state is outdated. */
export function isCoordinatorUnavailable(errorCode: number): boolean {
  return (
    errorCode === KafkaError.COORDINATOR_NOT_AVAILABLE ||
    errorCode === KafkaError.NOT_COORDINATOR ||
    errorCode === KafkaError.COORDINATOR_LOAD_IN_PROGRESS ||
    errorCode === KafkaError.REQUEST_TIMED_OUT
  );
}

/** One of the share coordinator's APIs. */
interface StateApi<Part, Result> {
  readonly apiKey: number;
  readonly version: number;
  write(
    writer: Writer,
    request: { groupId: string; topics: { topicId: Uuid; partitions: Part[] }[] },
    version: number,
  ): void;
  read(
    reader: Reader,
    version: number,
  ): { results: { topicId: Uuid; partitions: (Result & { partition: number })[] }[] };
}

interface Entry<Part, Result> {
  readonly key: SharePartitionId;
  /** Called when the request is built, so that it has the newest changes. Undefined withdraws the entry. */
  readonly part: () => Part | undefined;
  readonly resolve: (outcome: Result | Outcome) => void;
}

const unavailable: Outcome = { errorCode: KafkaError.COORDINATOR_NOT_AVAILABLE };
const idTooLong: Outcome = { errorCode: KafkaError.INVALID_GROUP_ID, errorMessage: "The group id is too long." };

/** Combines the entries of one event-loop iteration into one request for each group and coordinator. Never rejects. */
class CombinedCalls<Part, Result extends Outcome> {
  #entries: Entry<Part, Result>[] = [];

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly api: StateApi<Part, Result>,
  ) {}

  call(key: SharePartitionId, part: () => Part | undefined): Promise<Result | Outcome> {
    if (Buffer.byteLength(key.groupId) > STRING_BYTES_MAX) return Promise.resolve(idTooLong);
    return new Promise((resolve) => {
      this.#entries.push({ key, part, resolve });
      if (this.#entries.length === 1) setImmediate(() => this.#flush());
    });
  }

  #flush(): void {
    const requests = new Map<string, { ownerId: NodeId; entries: Entry<Part, Result>[] }>();
    for (const entry of this.#entries.splice(0)) {
      const ownerId = shareStateOwner(this.context.observer.image, entry.key)?.ownerId ?? -1;
      if (ownerId < 0) {
        entry.resolve(unavailable);
        continue;
      }
      const id = `${ownerId} ${entry.key.groupId}`;
      const request = requests.get(id);
      if (request === undefined) requests.set(id, { ownerId, entries: [entry] });
      else request.entries.push(entry);
    }
    for (const { ownerId, entries } of requests.values()) void this.#send(ownerId, entries);
  }

  async #send(ownerId: NodeId, entries: readonly Entry<Part, Result>[]): Promise<void> {
    const topics = new Map<Uuid, { topicId: Uuid; partitions: Part[] }>();
    for (const { key, part } of entries) {
      const made = part();
      if (made === undefined) continue;
      const topic = topics.get(key.topicId);
      if (topic === undefined) topics.set(key.topicId, { topicId: key.topicId, partitions: [made] });
      else topic.partitions.push(made);
    }
    const results =
      topics.size === 0 ? undefined : await this.#request(ownerId, entries[0]!.key.groupId, [...topics.values()]);
    for (const { key, resolve } of entries)
      resolve(results?.get(partitionKey(key.topicId, key.partition)) ?? unavailable);
  }

  /** Returns undefined if the coordinator did not handle the request. */
  async #request(
    ownerId: NodeId,
    groupId: string,
    topics: { topicId: Uuid; partitions: Part[] }[],
  ): Promise<Map<string, Result> | undefined> {
    const { api, context } = this;
    const writer = new Writer();
    api.write(writer, { groupId, topics }, api.version);
    const request = {
      apiKey: api.apiKey,
      apiVersion: api.version,
      clientId: "moldau-broker",
      principal: "",
      clientHost: "",
      listener: "",
      body: writer.toBytes(),
      targetNodeId: -1,
      byDelegationToken: false,
    };
    try {
      const call = { traceparent: "", deadlineMs: DEADLINE_MS, callerNodeId: context.nodeId };
      const reply = await context.peers.coordinator(ownerId).handle(request, call);
      if (reply.errorCode) return undefined;
      const results = new Map<string, Result>();
      for (const { topicId, partitions } of api.read(new Reader(reply.body), api.version).results) {
        for (const result of partitions) results.set(partitionKey(topicId, result.partition), result);
      }
      return results;
    } catch (error) {
      context.telemetry.log.debug({ err: error, ownerId, groupId }, "the share coordinator did not respond");
      return undefined;
    }
  }
}

/** Reads and writes the state of share-partitions at their share coordinators, with Kafka's APIs 84 and 85. */
export class Persister {
  readonly reads: CombinedCalls<StateRead, ReadOutcome>;
  readonly writes: CombinedCalls<StateUpdate, Outcome>;

  constructor(context: RoleContext<"broker">) {
    this.reads = new CombinedCalls<StateRead, ReadOutcome>(context, {
      apiKey: ApiKey.ReadShareGroupState,
      version: 0,
      write: writeReadShareGroupStateRequest,
      read: readReadShareGroupStateResponse,
    });
    this.writes = new CombinedCalls<StateUpdate, Outcome>(context, {
      apiKey: ApiKey.WriteShareGroupState,
      version: 1,
      write: writeWriteShareGroupStateRequest,
      read: readWriteShareGroupStateResponse,
    });
  }
}
