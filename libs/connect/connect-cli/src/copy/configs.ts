// Completes the two connectors of `moldau connect copy`, and decides whether the source is a capture: a connector that compacts
// its topics and keeps them equal to their tables. Three rules apply, in this order:
//   1. If the user's keys select other events than a capture has, the source is not one.
//   2. A copy that exists keeps its form.
//   3. A new copy is a capture.
import { asCapture, type CaptureFormat, convertersOf, isCapture, overriddenByCapture } from "@moldau/extensions";
import {
  ignoredByCapture,
  overriddenInSinkOfCapture,
  rejectedByCapture,
  SOURCE_CONNECTOR_KEY,
} from "@moldau/extensions";
import type { Config } from "./plan";

type Keys = Readonly<Record<string, string>>;
export type Sides<T> = Record<"source" | "sink", T>;

/** What the user has requested: the planned connectors, and the options that change them. */
export interface Wishes {
  readonly plan: Sides<Config>;
  /** The keys from `--source-config` and `--sink-config`. */
  readonly given: Sides<Keys>;
  readonly format: CaptureFormat | undefined;
}

/** The decisions for a copy, together with its existing connectors. */
export interface Form {
  readonly isCapture: boolean;
  readonly format: CaptureFormat;
  /** The connectors that exist. */
  readonly stored: Sides<Keys | undefined>;
}

/**
 * The keys of a plan that the stored copies of earlier releases lack. Adding them would change the events, the types of new columns,
 * and how the sink fails.
 */
const LATER_KEYS: Sides<readonly string[]> = {
  source: ["datatype.propagate.source.type", "column.propagate.source.type"],
  sink: ["source.types.enabled", "errors.isolate.partitions"],
};

export function nameOf({ plan, given }: Wishes, side: "source" | "sink"): string {
  return given[side].name ?? plan[side].name;
}

/** The given keys that a capture would reject, override or ignore. */
export function keysAgainstCapture(wishes: Wishes): string[] {
  return [...keysWithOtherEvents(wishes), ...ignoredByCapture(wishes.given.source)];
}

/** The given keys that select other events than a capture has. A key that a capture merely ignores does not prevent one. */
export function keysWithOtherEvents(wishes: Wishes): string[] {
  const { plan, given } = wishes;
  return [
    ...overriddenByCapture(given.source),
    ...rejectedByCapture({ ...plan.source, ...given.source }),
    ...sinkKeysAgainstCapture(wishes),
  ];
}

function sinkKeysAgainstCapture({ plan, given }: Wishes): string[] {
  return overriddenInSinkOfCapture({ "delete.enabled": plan.sink["delete.enabled"] ?? "", ...given.sink });
}

/** `stored` is the source, if it exists. */
export function wantsCapture(wishes: Wishes, stored: Keys | undefined): boolean {
  if (wishes.given.source.capture) return isCapture(wishes.given.source);
  if (keysWithOtherEvents(wishes).length > 0) return false;
  return stored === undefined || isCapture(stored);
}

/** Returns the final configurations. The user's keys take precedence over all others. */
export function configsOf(wishes: Wishes, form: Form): Sides<Config> {
  const { given } = wishes;
  const source = plannedKeys(wishes, form, "source");
  const sink = plannedKeys(wishes, form, "sink");
  const converters = convertersOf(form.format);
  const { "insert.mode": insertMode, "pk.mode": keyMode } = { ...sink, ...given.sink } as Keys;
  const isRepaired = form.isCapture && insertMode === "upsert" && keyMode !== "kafka";
  const sourceReference = isRepaired && { [SOURCE_CONNECTOR_KEY]: nameOf(wishes, "source") };
  // The topics of a former capture stay compacted, and would reject a truncate event, which has no key.
  const keepsSkipping = form.stored.source?.["skipped.operations"] === "t" && sinkKeysAgainstCapture(wishes).length > 0;
  const plainSource = keepsSkipping ? { ...source, "skipped.operations": "t" } : source;
  return {
    source: { ...(form.isCapture ? asCapture(source) : plainSource), ...converters, ...given.source },
    sink: { ...sink, ...sourceReference, ...converters, ...given.sink },
  };
}

/**
 * Returns the planned keys, without those of `LATER_KEYS` that an existing connector lacks, so that its behavior does not
 * change.
 */
function plannedKeys({ plan }: Wishes, { stored }: Form, side: "source" | "sink"): Config {
  const existing = stored[side];
  const omitted = LATER_KEYS[side].filter((key) => existing && !existing[key]);
  return Object.fromEntries(Object.entries(plan[side]).filter(([key]) => !omitted.includes(key))) as Config;
}
