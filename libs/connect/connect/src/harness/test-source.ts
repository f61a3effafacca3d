import { setTimeout } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { ConfigDefinition } from "../config/definition";
import { formatJson } from "../data/json";
import type { Position, SourceRecord } from "../data/record";
import type { SourceConnector, SourceItem } from "../plugins/source";
import { OffsetState } from "../plugins/source-state";
import { type HarnessOptions, propertiesOf, testContext } from "./test-context";

export interface StoredOffset {
  readonly partition: Position;
  readonly offset: Position;
}

export interface SourceHarness {
  /** The next `count` records, or fewer if the source ends. */
  take(count: number): Promise<SourceRecord[]>;
  /** Commits the offsets of the records taken so far. Pass the result to another `testSource` to test a restart. */
  commit(): StoredOffset[];
  /** Sends a signal, as the worker would. */
  signal(signal: object): void;
  readonly rejected: readonly { readonly value: string | Uint8Array; readonly error: Error }[];
  close(): Promise<void>;
}

/** Validates the configuration, and runs one task of a source without a cluster. */
export async function testSource<D extends ConfigDefinition>(
  source: SourceConnector<D>,
  options: HarnessOptions & { readonly offsets?: readonly StoredOffset[]; readonly isExactlyOnce?: boolean } = {},
): Promise<SourceHarness> {
  const stop = new AbortController();
  const connectorContext = testContext(source, options, stop.signal);
  await source.validate?.(connectorContext);
  const [taskProperties] = (await source.tasks?.(connectorContext, 1)) ?? [];
  const config = { ...propertiesOf(options.config), ...taskProperties };

  const stored = new Map(options.offsets?.map((each) => [keyOf(each.partition), each]));
  const taken = new Map(stored);
  const listeners: ((offset: Position, partition: Position) => void)[] = [];
  const rejected: SourceHarness["rejected"][number][] = [];
  const state = new OffsetState((partition) => stored.get(keyOf(partition))?.offset);
  const signals: string[] = [];
  let onSignal = (): void => undefined;
  const iterator = source
    .read({
      ...testContext(source, { ...options, config }, stop.signal),
      isDryRun: false,
      state,
      openSignals(receiver) {
        onSignal = receiver.onSignal;
        return Promise.resolve(() => signals.splice(0));
      },
      isExactlyOnce: options.isExactlyOnce,
      offset: (partition = {}) => stored.get(keyOf(partition))?.offset,
      onCommitted: (listener) => void listeners.push(listener),
      sleep: (ms) => setTimeout(timerMs(ms), undefined, { signal: stop.signal }).catch(() => undefined),
      reportLag: () => undefined,
      reject({ value }, error) {
        if (!options.tolerateErrors) throw error;
        rejected.push({ value, error });
      },
    })
    [Symbol.asyncIterator]();

  let batch: readonly SourceItem[] = [];
  let index = 0;
  return {
    rejected,
    async take(count) {
      const records: SourceRecord[] = [];
      // An item without a topic only carries an offset. Such items directly after the last record are consumed too.
      while (records.length < count || (index < batch.length && batch[index]!.topic === undefined)) {
        if (index === batch.length) {
          const next = await iterator.next();
          if (next.done) break;
          [batch, index] = [[next.value].flat(), 0];
          continue;
        }
        const item = batch[index++]!;
        const { sourcePartition: partition = {}, sourceOffset: offset } = item;
        for (const each of offset ? [{ partition, offset }, ...state.takeChanges()] : []) {
          if (each.offset) taken.set(keyOf(each.partition), { ...each, offset: each.offset });
          else taken.delete(keyOf(each.partition));
        }
        if (item.topic !== undefined) records.push(item);
      }
      return records;
    },
    signal(signal) {
      signals.push(JSON.stringify(signal));
      onSignal();
    },
    commit() {
      const offsets = [...taken.values()].filter(({ partition }) => OffsetState.nameOf(partition) === undefined);
      for (const { offset, partition } of offsets) for (const listener of listeners) listener(offset, partition);
      return [...taken.values()];
    },
    async close() {
      stop.abort();
      await iterator.return?.();
    },
  };
}

function keyOf(partition: Position): string {
  return formatJson(Object.entries(partition).sort(([a], [b]) => (a < b ? -1 : 1)));
}
