// The processors of a scenario, like java/Processors.java.
import {
  type KeyValueStore,
  type ProcessorContext,
  type ProcessorRecord,
  type SessionStore,
  Stores,
  type VersionedStore,
  type WindowStore,
} from "@moldau/streams";
import { choose, combine, test, type Text } from "./functions";
import type { ProcessOperation, Step } from "./scenario";
import { optionalName, type StepOf, type Stream, TEXT } from "./step-options";

type ProcessStep = StepOf<ProcessOperation>;
type Context = ProcessorContext<string, Text>;

export function processValues(step: Step, input: Stream): Stream {
  return input.processValues<Text>(
    (context) => ({
      process: ({ key, value, timestampMs }) =>
        context.forward({
          value: combine(value, "@", String(context.streamTimeMs % 100_000)),
          timestampMs: timestampMs + choose(3, step.id, key, value),
        }),
    }),
    { name: optionalName(step) },
  );
}

export function processWithStore(step: ProcessStep, input: Stream): Stream {
  return input.process<string, Text>(
    (context) => {
      if (step.punctuate) context.schedule(step.punctuate, (timeMs) => punctuate(step, context, timeMs));
      return {
        process: (record) =>
          context.forward(record.key === null ? record : { ...record, value: update(step, context, record) }),
      };
    },
    { name: optionalName(step), stores: [storeBuilderOf(step)] },
  );
}

function storeBuilderOf({ id, storeType, sizeMs, store: { caching, logging, retentionMs = 0 } }: ProcessStep) {
  const options = { name: `store${id}`, logging, ...TEXT };
  if (storeType === "keyValue") return Stores.keyValue({ ...options, caching });
  if (storeType === "session") return Stores.session({ ...options, caching, retentionMs });
  if (storeType === "versioned") return Stores.versioned({ ...options, historyRetentionMs: retentionMs });
  return Stores.window({
    ...options,
    caching,
    retentionMs,
    windowSizeMs: sizeMs,
    retainDuplicates: storeType === "duplicates",
  });
}

function punctuate(step: ProcessStep, context: Context, timeMs: number): void {
  const timestampMs = step.punctuate!.type === "streamTime" ? timeMs : Math.max(0, context.streamTimeMs);
  context.forward({ key: "a", value: `tick${timeMs % 100_000}`, timestampMs });
  if (step.storeType !== "keyValue") return;
  const store = context.getStore<KeyValueStore<string, string>>(`store${step.id}`);
  for (const { key, value } of [...store.all()]) {
    if (test(step.id, key, value)) continue;
    store.delete(key);
    context.forward({ key, value, timestampMs });
  }
}

/** Writes the record to the store, and returns a summary of what the store then has for its key. */
function update(
  { id, storeType, sizeMs }: ProcessStep,
  context: Context,
  record: ProcessorRecord<string, Text>,
): string {
  const { key, value, timestampMs } = record;
  const name = `store${id}`;
  const before = (ms: number) => Math.max(0, timestampMs - ms);
  const summary = (entries: Iterable<{ value: Text }>) =>
    [...entries].reduce((found, entry) => combine(found, ",", entry.value), "");
  if (storeType === "keyValue") {
    const store = context.getStore<KeyValueStore<string, string>>(name);
    store.put(key, value === null ? null : combine(store.get(key), "+", value));
    return summary(store.range("a", key));
  }
  if (storeType === "session") {
    const store = context.getStore<SessionStore<string, string>>(name);
    store.put(key, value, { startMs: timestampMs, endMs: timestampMs + sizeMs });
    return summary(store.findSessions(key, { fromMs: before(sizeMs), toMs: timestampMs }));
  }
  if (storeType === "versioned") {
    const store = context.getStore<VersionedStore<string, string>>(name);
    store.put(key, value, timestampMs);
    const versions = [store.get(key), store.get(key, before(sizeMs))];
    return summary(
      versions.map((version) => ({ value: version && `${version.value}@${version.timestampMs % 100_000}` })),
    );
  }
  const store = context.getStore<WindowStore<string, string>>(name);
  store.put(key, value, timestampMs - (timestampMs % sizeMs));
  return summary(store.fetch(key, { fromMs: before(3 * sizeMs), toMs: timestampMs }));
}
