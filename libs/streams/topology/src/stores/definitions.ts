// The kinds of stores, with the topic configs that Java gives their changelogs.
import { topicNameProblem } from "@moldau/base";
import { integerAtLeast, TopologyError } from "../errors";
import type { Header } from "../ports";
import { formatsOf, type TopicRef } from "../serdes/codec";
import type { AnySerde } from "../serdes/serde";
import type { StoreOptions } from "./api";
import type { StoreDefinition } from "./definition";
import { InternalRecords, KeyValueRecords } from "./key-value-store";
import { dumpOf, PlainLayout, restoreInto } from "./layout";
import { VersionedLayout, VersionedRecords } from "./versioned-store";
import {
  sessionLayout,
  SessionRecords,
  type SessionStoreShape,
  windowLayout,
  WindowRecords,
  type WindowStoreShape,
} from "./window-store";

export interface TypedStoreOptions extends StoreOptions {
  readonly key: AnySerde;
  readonly value: AnySerde;
}

/** A changelog keeps its records this much longer than its store, to allow for clock drift. */
const ADDITIONAL_RETENTION_MS = 86_400_000;

/** Returns the name of a store or repartition topic. Throws a TopologyError if it is missing or cannot be part of a topic name. */
export function checkedName(name: string | undefined, subject: string): string {
  if (typeof name !== "string") {
    throw new TopologyError(
      `${subject} needs a name, because its store or internal topic must keep that name when the topology changes.`,
    );
  }
  const problem = topicNameProblem(name);
  if (problem) throw new TopologyError(`${subject} has a name that cannot be part of a topic name. ${problem}.`);
  return name;
}

export function changelogOf(storeName: string): TopicRef {
  return { name: `${storeName}-changelog`, isInternal: true };
}

/** Returns the fields that the definitions of all kinds of stores have. `configs` are the kind's defaults for its changelog. */
function commonFieldsOf(
  options: TypedStoreOptions,
  configs: Record<string, string>,
  topic = changelogOf(options.name),
) {
  const { logging = true, storage } = options;
  const defaults = { "cleanup.policy": "compact", "message.timestamp.type": "CreateTime", ...configs };
  const { key, value } = formatsOf(options, topic, "store");
  const choosesRetention = typeof logging === "object" && ("retention.ms" in logging || "cleanup.policy" in logging);
  return {
    changelogKeptMs:
      logging && !choosesRetention && "retention.ms" in configs ? Number(configs["retention.ms"]) : undefined,
    name: checkedName(options.name, "A store"),
    storage,
    changelogConfigs: logging === false ? undefined : { ...defaults, ...(logging === true ? {} : logging) },
    // The values of a global store are those of its source topic, so the application never writes any.
    formats: { key, value: topic.isInternal ? value : { ...value, use: "source" as const } },
  };
}

function retentionConfigs(retentionMs: number, policy = "compact,delete"): Record<string, string> {
  integerAtLeast(0, "retentionMs", retentionMs);
  return { "cleanup.policy": policy, "retention.ms": String(retentionMs + ADDITIONAL_RETENTION_MS) };
}

const restorePlain: StoreDefinition["restore"] = (bytes, records) => restoreInto(new PlainLayout(bytes), records);

/** Defines a key-value store. A global store passes its source as `topic`. */
export function keyValueStore(options: TypedStoreOptions, topic?: TopicRef): StoreDefinition<KeyValueRecords> {
  const shared = commonFieldsOf(options, {}, topic);
  return {
    kind: "keyValue",
    layout: "keyValue",
    open: (context) => new KeyValueRecords(context, shared.formats, options.caching === true),
    restore: restorePlain,
    dump: (bytes) => dumpOf(bytes.range({})),
    ...shared,
  };
}

/** Defines a store that only an operator uses. Each record of its changelog needs the `headers`. */
export function internalStore(
  options: TypedStoreOptions,
  layout: string,
  headers?: readonly Header[],
): StoreDefinition<InternalRecords> {
  const shared = commonFieldsOf(options, {});
  const open: StoreDefinition<InternalRecords>["open"] = (context) => new InternalRecords(context, shared.formats);
  return {
    kind: "internal",
    layout,
    open,
    restore: restorePlain,
    dump: (bytes) => dumpOf(bytes.range({}), headers),
    ...shared,
  };
}

export function windowStore(
  options: TypedStoreOptions,
  shape: Omit<WindowStoreShape, "name"> & { readonly isForJoin?: boolean },
): StoreDefinition<WindowRecords> {
  const shared = commonFieldsOf(options, retentionConfigs(shape.retentionMs, shape.isForJoin ? "delete" : undefined));
  const named = { name: options.name, ...shape };
  // The entries of a store with duplicates are single records, which do not depend on the size of the window.
  const parameters = shape.retainsDuplicates ? "duplicates" : `size=${shape.sizeMs}${shape.isIndexed ? ",final" : ""}`;
  return {
    kind: "window",
    layout: `window(${parameters})`,
    open: (context) => new WindowRecords(context, shared.formats, named, options.caching === true),
    restore: (bytes, records) => restoreInto(windowLayout(bytes, named), records),
    dump: (bytes) => windowLayout(bytes, named).dump(),
    ...shared,
  };
}

export function sessionStore(options: TypedStoreOptions, shape: SessionStoreShape): StoreDefinition<SessionRecords> {
  const shared = commonFieldsOf(options, retentionConfigs(shape.retentionMs));
  return {
    kind: "session",
    layout: shape.isIndexed ? "session(final)" : "session",
    open: (context) => new SessionRecords(context, shared.formats, shape, options.caching === true),
    restore: (bytes, records) => restoreInto(sessionLayout(bytes, shape), records),
    dump: (bytes) => sessionLayout(bytes, shape).dump(),
    ...shared,
  };
}

export function versionedStore(options: TypedStoreOptions, historyMs: number): StoreDefinition<VersionedRecords> {
  integerAtLeast(0, "historyRetentionMs", historyMs);
  if (options.caching) throw new TopologyError(`The versioned store ${options.name} cannot have a cache.`);
  const shared = commonFieldsOf(options, { "min.compaction.lag.ms": String(historyMs + ADDITIONAL_RETENTION_MS) });
  return {
    kind: "versioned",
    layout: "versioned",
    open: (context) => new VersionedRecords(context, shared.formats, historyMs),
    restore: (bytes, records) => new VersionedLayout(bytes, historyMs).restore(records),
    dump: (bytes) => new VersionedLayout(bytes, historyMs).dump(),
    ...shared,
  };
}
