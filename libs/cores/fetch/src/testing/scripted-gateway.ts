import type { ReadResult } from "@moldau/contracts";
import { batchesOf } from "@moldau/record-batch";
import { CacheClient } from "../cache/cache-client";
import type { CacheEffect, CacheFetch, CacheOutcome, Route, Timed } from "../cache/cache-context";
import { RecordCache } from "../cache/record-cache";
import { FetchContext } from "../fetch-sessions";
import type { PartitionRead } from "../partition-read";
import { ResponseMemory } from "../response-memory";
import { ScriptedBroker } from "./scripted-broker";

export interface Connection {
  readonly name: string;
  readonly client: CacheClient;
  /** By partition. Each response advances them. */
  positions: number[];
  readonly unsent: (() => void)[];
}

export interface Limits extends Pick<CacheFetch, "minBytes" | "maxBytes" | "maxWaitMs"> {
  readonly partitionMaxBytes: number;
  readonly isolation: Route["isolation"];
}

/** A driver of the cache that describes each effect in a line. A read at the broker that is not shared returns at once. */
export class ScriptedGateway {
  nowMs = 0;
  metadataVersion = 0;
  leaderEpoch = 0;
  readonly broker = new ScriptedBroker();
  readonly cache: RecordCache;
  readonly timers = new Map<Timed, number>();
  readonly #fetches = new Map<CacheFetch, { connection: Connection; fromBroker: () => void }>();
  readonly #connections = new Map<string, Connection>();
  readonly #lines: string[] = [];
  #plainCalls = 0;

  constructor(
    private readonly options: { limitBytes: number; responseBytes: number | undefined } & Pick<
      Route,
      "isLocal" | "isEncrypted"
    >,
  ) {
    const responses = new ResponseMemory(options.responseBytes);
    const evicted = { value: 0 };
    this.cache = new RecordCache({ ...options, responses, startedAtMs: 0, firstSubscriptionId: 1, evicted });
  }

  connection(name: string): Connection {
    const connection = this.#connections.get(name) ?? { name, client: new CacheClient(), positions: [0], unsent: [] };
    this.#connections.set(name, connection);
    return connection;
  }

  takeOutput(): string {
    if (this.#plainCalls > 0) this.#lines.push(`${this.#plainCalls} further calls`);
    this.#plainCalls = 0;
    return this.#lines.splice(0).join("\n");
  }

  step<T>(event: (cache: RecordCache) => T): T {
    return this.cache.step(this.nowMs, event, (effect) => this.#perform(effect));
  }

  fetch(connection: Connection, { partitionMaxBytes, isolation, ...limits }: Limits): void {
    const { client } = connection;
    const unchecked = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1 };
    const wanted = connection.positions.map((fetchOffset, partition) => ({
      topicId: "t",
      topicName: "t",
      partition,
      fetchOffset,
      partitionMaxBytes,
      ...unchecked,
    }));
    const session = new FetchContext(
      { sessionId: 0, sessionEpoch: -1, wanted, forgotten: [], usesTopicIds: true },
      undefined,
    );
    const fetch = { ...limits, session, deadlineMs: this.nowMs + limits.maxWaitMs };
    const reads = wanted.map((each): PartitionRead => ({ wanted: each, topicId: "t", nodeId: 1, result: undefined }));
    const routed = { client, fetch, reads, route: this.#route(isolation, wanted.length) };
    const fromBroker = () => {
      const keep = this.step((cache) => cache.bypass(routed));
      const partitions = wanted.map((each) => ({ ...each, maxBytes: partitionMaxBytes }));
      const results = this.broker.read({ maxBytes: limits.maxBytes, partitions });
      reads.forEach((read, i) => (read.result = results[i]));
      this.#lines.push(`${connection.name} gets ${this.#advance(connection, results)} from the broker`);
      this.step((cache) => cache.noteReads(routed));
      if (keep) this.step(keep);
    };
    this.#fetches.set(fetch, { connection, fromBroker });
    if (!this.step((cache) => cache.proceed(client, fetch, () => true) || cache.admit(routed))) fromBroker();
  }

  #route(isolation: Route["isolation"], partitions: number): Route {
    const { metadataVersion, leaderEpoch } = this;
    return {
      ...this.options,
      nodeId: 1,
      rackId: "",
      isolation,
      isCurrent: () => metadataVersion === this.metadataVersion,
      topicIdOf: () => "t",
      includes: () => true,
      leaderEpochOf: () => leaderEpoch,
      partitionCountOf: () => partitions,
    };
  }

  #perform(effect: CacheEffect): void {
    if (effect.kind === "timer") return void this.timers.set(effect.owner, effect.atMs);
    if (effect.kind === "end") return this.#end(effect.fetch, effect.outcome);
    if (effect.kind === "read") {
      const { partitions, maxBytes } = effect.request;
      const parts = partitions.map(
        (each) => `t-${each.partition} from ${each.fetchOffset} below ${each.endOffset}, ${each.maxBytes} B`,
      );
      this.broker.reads.push(effect);
      return void this.#lines.push(`shared read of ${maxBytes} B: ${parts.join("; ")}`);
    }
    const { added, followed, served, removed, confirms, ends, fetchMark } = effect.request;
    this.broker.receive(effect);
    const nameOf = (handle: number) => `t-${this.broker.subscribed.get(handle)?.partition}`;
    const parts = [
      ...added.map(({ handle }) => `add ${nameOf(handle)}`),
      ...followed
        .filter(() => !ends)
        .map((each) => `${each.committed || each.uncommitted ? "follow" : "unfollow"} ${nameOf(each.handle)}`),
      ...served.map(({ partition, sizeBytes }) => `served ${sizeBytes} B of t-${partition}`),
      ...removed.map(() => "remove"),
      ...(confirms ? [`confirm mark ${fetchMark}`] : []),
      ...(ends ? ["end"] : []),
    ];
    if (parts.length === 0) this.#plainCalls++;
    else this.#lines.push(`call: ${parts.join(", ")}`);
  }

  #end(fetch: CacheFetch, outcome: CacheOutcome): void {
    const { connection, fromBroker } = this.#fetches.get(fetch)!;
    if (typeof outcome === "string") {
      this.#lines.push(`${connection.name} is ${outcome}`);
      return fromBroker();
    }
    connection.unsent.push(outcome.release);
    const offsets = this.#advance(
      connection,
      outcome.reads.map(({ result }) => result!),
    );
    this.#lines.push(
      `${connection.name} gets ${offsets} from the cache, ${outcome.savedBytes} of ${outcome.sizeBytes} B saved`,
    );
  }

  /** Checks the batches against the log, and describes their offsets. */
  #advance({ positions }: Connection, results: readonly ReadResult[]): string {
    const parts = results.flatMap(({ partition, records }) => {
      const bytes = Buffer.concat(records);
      const offsets = [...batchesOf(bytes)].map(({ header }) => header.baseOffset);
      if (offsets.length === 0) return [];
      const logged = this.broker.logs[partition]!.slice(positions[partition], offsets.at(-1)! + 1);
      expect(bytes.equals(Buffer.concat(logged.filter((batch) => batch !== undefined)))).toBe(true);
      positions[partition] = offsets.at(-1)! + 1;
      return `t-${partition} ${offsets[0]}..${offsets.at(-1)}`;
    });
    return parts.join(", ") || "nothing";
  }
}
