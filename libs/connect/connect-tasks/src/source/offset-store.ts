// Reads and writes a source connector's offsets, in Kafka's format: the key `["connector",{partition}]` has the value
// `{offset}`, and null deletes it. The same topic holds the source's internal state, as entries with special partitions. Some
// of those are signals: commands for the source, such as a request for a snapshot.
import { type ClientOptions, createAdmin, createProducer, type OutgoingRecord } from "@moldau/client";
import { formatJson, isStruct, OffsetState, parseJson, type Position, type Value } from "@moldau/connect";
import type { ConnectorOffset } from "../api";
import type { Connector } from "../connector/connector";
import { messageOf } from "../connector/failures";
import { ensureTopic, partitionsOf, rangesOf, readRanges } from "../connector/topics";

interface Location {
  readonly topic: string;
  readonly reader: ClientOptions;
  readonly writer: ClientOptions;
}

interface Stored {
  readonly partition: Position;
  readonly offset: Position | null;
  readonly timestampMs: number;
  readonly location: Location;
  /** Java does not sort the fields of a partition. Later records need the same bytes, so that they replace this one. */
  readonly key: string;
}

/** Returns a key for a source partition, which does not depend on the order of its fields. */
export function partitionId(partition: Position): string {
  return formatJson(Object.entries(partition).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Whether the offset is an entry of the source's state, which the offsets API does not show. */
export function isState({ partition }: ConnectorOffset): boolean {
  return OffsetState.nameOf(partition) !== undefined;
}

/** The start of the name of a state entry that holds a signal. */
export const SIGNAL_PREFIX = "signal:";

/** Signals are in the first partition of the topic, so that a task has only one to follow. */
function placeOf(partition: Position): { partition?: number } {
  return OffsetState.nameOf(partition)?.startsWith(SIGNAL_PREFIX) ? { partition: 0 } : {};
}

/** One connector's offsets. Its own topic, if it has one, takes precedence over the worker's (KIP-618). */
export class OffsetStore {
  readonly state = new OffsetState((partition) => this.get(partition));
  /** The offset from which to read the signals that are sent after `load`. */
  signalsStart: (Location & { readonly offset: number }) | undefined;
  /** The worker's offsets topic, and the connector's own. */
  private readonly shared: Location;
  private readonly own: Location | undefined;
  private readonly stored = new Map<string, Stored>();
  /** All record keys that each source partition has had, by partition id. A deletion must cover each of them. */
  private readonly keys = new Map<string, Set<string>>();

  constructor(private readonly connector: Connector) {
    const { scope, clients, common } = connector;
    const { client, offsetsTopic } = scope.worker;
    this.shared = { topic: offsetsTopic, reader: client, writer: client };
    // A transaction cannot span two clusters.
    const isElsewhere = scope.isExactlyOnce && clients.producer.bootstrap.join() !== client.bootstrap.join();
    const topic = common["offsets.storage.topic"] || (isElsewhere ? offsetsTopic : undefined);
    if (topic !== undefined) this.own = { topic, reader: clients.consumer, writer: clients.producer };
  }

  /** The options of a producer that may write what `recordOf` returns. */
  get writer(): ClientOptions {
    return (this.own ?? this.shared).writer;
  }

  async createTopic(): Promise<void> {
    if (this.own === undefined) return;
    await ensureTopic(this.connector.admin, {
      name: this.own.topic,
      partitions: 1,
      configs: { "cleanup.policy": "compact" },
    });
  }

  async load(): Promise<this> {
    await this.read(this.shared);
    if (this.own) await this.read(this.own);
    return this;
  }

  get(partition: Position): Position | undefined {
    return this.stored.get(partitionId(partition))?.offset ?? undefined;
  }

  list(): ConnectorOffset[] {
    return [...this.stored.values()].flatMap(({ partition, offset }) => (offset === null ? [] : { partition, offset }));
  }

  recordOf({ partition, offset }: ConnectorOffset): OutgoingRecord {
    const key = this.stored.get(partitionId(partition))?.key ?? formatJson([this.connector.name, partition]);
    return { topic: (this.own ?? this.shared).topic, key, value: offset && formatJson(offset), ...placeOf(partition) };
  }

  /**
   * Returns a function that copies committed offsets from the connector's own topic to the worker's (KIP-618), so that the connector
   * continues at them if `offsets.storage.topic` is removed. A failed copy loses no record, so it is only logged.
   */
  createMirror(): ((offsets: readonly ConnectorOffset[]) => void) | undefined {
    const { own, shared } = this;
    const { scope, clients } = this.connector;
    const isSameCluster = clients.producer.bootstrap.join() === shared.writer.bootstrap.join();
    if (own === undefined || (own.topic === shared.topic && isSameCluster)) return undefined;
    const producer = scope.own(createProducer(shared.writer));
    const latest = new Map<string, ConnectorOffset>();
    let isSending = false;
    // One request at a time, so that memory is bounded while the worker's cluster is unavailable.
    const send = async (): Promise<void> => {
      isSending = true;
      while (latest.size > 0) {
        const records = [...latest.values()].map((each) => ({ ...this.recordOf(each), topic: shared.topic }));
        latest.clear();
        await producer
          .sendAll(records)
          .catch((error: unknown) =>
            scope.log.warn(`Offsets could not be copied to ${shared.topic}: ${messageOf(error)}`),
          );
      }
      isSending = false;
    };
    return (offsets) => {
      for (const each of offsets) latest.set(partitionId(each.partition), each);
      if (!isSending) void send();
    };
  }

  /** Writes offsets that a user has edited. It covers both topics, so that no older offset reappears. */
  async alter(offsets: readonly ConnectorOffset[]): Promise<void> {
    await this.createTopic();
    const deletions = offsets.flatMap(({ partition, offset }) =>
      offset
        ? []
        : [...(this.keys.get(partitionId(partition)) ?? [])].map((key) => ({
            key,
            value: null,
            ...placeOf(partition),
          })),
    );
    const changes = [
      ...deletions,
      ...offsets.filter(({ offset }) => offset !== null).map((each) => this.recordOf(each)),
    ];
    const locations = this.own ? [this.shared, this.own] : [this.shared];
    for (const location of locations) {
      const producer = this.connector.scope.own(createProducer(location.writer));
      await producer.sendAll(changes.map((record) => ({ ...record, topic: location.topic })));
    }
  }

  private async read(location: Location): Promise<void> {
    const { bootstrap, tls, sasl, clientId } = location.reader;
    const admin = createAdmin({ bootstrap, tls, sasl, clientId });
    // An open transaction hides the committed offsets after it, so the read must wait for its end.
    const ranges = await partitionsOf(admin, location.topic)
      .then((partitions) => rangesOf(admin, partitions, "read_uncommitted"))
      .finally(() => admin.close());
    this.signalsStart = { ...location, offset: ranges.find(({ partition }) => partition === 0)?.end ?? 0 };
    // An exactly-once task writes its key ten times a second, so only the last value is parsed.
    const latest = new Map<string, { value: string | null; timestampMs: number }>();
    for await (const records of readRanges(location.reader, ranges, this.connector.scope.signal)) {
      for (const { key, value, timestampMs } of records) {
        if (key)
          latest.set(Buffer.from(key).toString(), { value: value && Buffer.from(value).toString(), timestampMs });
      }
    }
    for (const [key, { value, timestampMs }] of latest) {
      const partition = this.partitionOf(key);
      if (partition)
        this.add({ key, partition, offset: value === null ? null : offsetOf(value, key), timestampMs, location });
    }
  }

  private add(entry: Stored): void {
    const id = partitionId(entry.partition);
    this.keys.set(id, (this.keys.get(id) ?? new Set<string>()).add(entry.key));
    const other = this.stored.get(id);
    // The connector's own topic is read last, and wins. Within one topic, the newer of two keys for a partition wins.
    if (other?.location !== entry.location || other.timestampMs <= entry.timestampMs) this.stored.set(id, entry);
  }

  /** Returns undefined for the key of another connector. */
  partitionOf(key: string): Position | undefined {
    const parsed = tryParse(key);
    if (!Array.isArray(parsed) || parsed[0] !== this.connector.name) return undefined;
    const partition = (parsed[1] as Value) ?? {};
    return isStruct(partition) ? (partition as Position) : undefined;
  }
}

function offsetOf(text: string, key: string): Position | null {
  const offset = tryParse(text);
  if (offset === null || isStruct(offset)) return offset as Position | null;
  throw new Error(`The stored offset of ${key} is not a JSON object. Write a valid offset or null with that key.`);
}

function tryParse(text: string): Value | undefined {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}
