// A signal is a JSON command for a source, such as a request for a snapshot. Signals reach a task through Kafka, so any worker
// can send one, even while the connector is stopped. The worker stores its own signals as entries of the source's state, which
// the task deletes with its next offset.
import { randomUUID } from "node:crypto";
import { type ClientOptions, createPartitionReaders } from "@moldau/client";
import { OffsetState, type SignalOptions, type SourceState } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import { ensureTopic, rangesOf } from "../connector/topics";
import { OffsetStore, SIGNAL_PREFIX } from "./offset-store";

interface Signal {
  readonly json: string;
  /** The change of the state that keeps it from being delivered again. */
  readonly receipt: Parameters<SourceState["set"]>;
}

/** A partition from which signals are read. `signalOf` returns undefined for other records. */
interface Channel {
  readonly reader: ClientOptions;
  readonly topic: string;
  readonly offset: number;
  signalOf(this: void, record: { key: string; value: string; offset: number }): Signal | undefined;
}

const WAITING_MAX = 100;
const FETCH = { fetchBytesMax: 1 << 20, maxWaitMs: 5000, isolation: "read_committed" } as const;

export async function sendSignal(connector: Connector, signal: object): Promise<void> {
  const partition = OffsetState.partitionOf(SIGNAL_PREFIX + randomUUID());
  await new OffsetStore(connector).alter([{ partition, offset: { value: JSON.stringify(signal) } }]);
}

/**
 * Implements `SourceContext.openSignals`. It follows the worker's offsets topic and, if `kafka` names one, a signal topic in
 * Debezium's format. It resolves with a function that takes the waiting signals. The store must be loaded.
 */
export async function openSignals(
  connector: Connector,
  store: OffsetStore,
  { kafka, onSignal }: SignalOptions,
): Promise<() => string[]> {
  const { state } = store;
  const waiting = store.list().flatMap(({ partition }): Signal | [] => {
    const name = OffsetState.nameOf(partition);
    return name?.startsWith(SIGNAL_PREFIX) ? { json: state.get(name)!, receipt: [name, null] } : [];
  });
  const channels = [workerChannel(store)];
  if (kafka) channels.push(await topicChannel(connector, kafka, { state, isNew: store.list().length === 0 }));
  const receivers = channels.map(({ reader: { bootstrap, tls, sasl, clientId }, topic, offset, signalOf }) => {
    const onReadable = (): void => queueMicrotask(receive);
    const readers = connector.scope.own(
      createPartitionReaders({ bootstrap, tls, sasl, clientId, ...FETCH, onReadable }),
    );
    const reader = readers.open({ topic, partition: 0, offset });
    function receive(): void {
      try {
        while (waiting.length < WAITING_MAX && !connector.scope.isStopping) {
          const [record] = reader.read(1);
          if (record === undefined) return;
          const { key, value, offset } = record;
          const signal =
            key &&
            value &&
            signalOf({ key: Buffer.from(key).toString(), value: Buffer.from(value).toString(), offset });
          if (!signal) continue;
          waiting.push(signal);
          onSignal();
        }
      } catch (error) {
        connector.scope.fail(error);
      }
    }
    return receive;
  });
  return () => {
    for (const receive of receivers) receive();
    for (const { receipt } of waiting) state.set(...receipt);
    return waiting.splice(0).map(({ json }) => json);
  };
}

function workerChannel(store: OffsetStore): Channel {
  return {
    ...store.signalsStart!,
    signalOf({ key, value }) {
      const name = OffsetState.nameOf(store.partitionOf(key) ?? {});
      if (!name?.startsWith(SIGNAL_PREFIX)) return undefined;
      return { json: (JSON.parse(value) as { value: string }).value, receipt: [name, null] };
    },
  };
}

async function topicChannel(
  { admin, clients }: Connector,
  { topic, key }: NonNullable<SignalOptions["kafka"]>,
  { state, isNew }: { state: SourceState; isNew: boolean },
): Promise<Channel> {
  await ensureTopic(admin, { name: topic, partitions: 1 });
  const { start, end } = (await rangesOf(admin, [{ topic, partition: 0 }], "read_committed"))[0]!;
  const name = `signal-topic:${topic}`;
  // A connector that has come from Debezium has already handled the older signals.
  const stored = Number(state.get(name) ?? (isNew ? start : end));
  const offset = stored < start || stored > end ? start : stored;
  state.set(name, String(offset));
  return {
    reader: clients.consumer,
    topic,
    offset,
    signalOf: (record) =>
      record.key === key ? { json: record.value, receipt: [name, String(record.offset + 1)] } : undefined,
  };
}
