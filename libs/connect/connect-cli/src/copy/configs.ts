// Decides whether the source of a copy is a capture, and completes the plan accordingly. Three rules apply, in this order:
// an explicit setting that selects other events is obeyed, a copy that exists keeps its form, and a new copy follows `MOLDAU_COMPATIBILITY`.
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
  /** Whether a new copy gets the connectors of release 0.5. */
  readonly hasFormerDefaults: boolean;
}

/** The decisions for a copy, together with its existing connectors. */
export interface Form {
  readonly isCapture: boolean;
  readonly format: CaptureFormat;
  /** The connectors that exist. */
  readonly stored: Sides<Keys | undefined>;
}

/** The keys of a plan that release 0.5 did not set. They change the events, the types of new columns, and how a sink fails. */
const LATER_KEYS: Sides<readonly string[]> = {
  source: ["datatype.propagate.source.type"],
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
  return stored ? isCapture(stored) : !wishes.hasFormerDefaults;
}

export function configsOf(wishes: Wishes, form: Form): Sides<Config> {
  const { given } = wishes;
  const source = plannedKeys(wishes, form, "source");
  const sink = plannedKeys(wishes, form, "sink");
  const converters = convertersOf(form.format);
  const { "insert.mode": insertMode, "pk.mode": keyMode } = { ...sink, ...given.sink } as Keys;
  const isRepaired = form.isCapture && insertMode === "upsert" && keyMode !== "kafka";
  const origin = isRepaired && { [SOURCE_CONNECTOR_KEY]: nameOf(wishes, "source") };
  // The topics of a former capture stay compacted, and would reject a truncate event, which has no key.
  const keepsSkipping = form.stored.source?.["skipped.operations"] === "t" && sinkKeysAgainstCapture(wishes).length > 0;
  const ordinary = keepsSkipping ? { ...source, "skipped.operations": "t" } : source;
  return {
    source: { ...(form.isCapture ? asCapture(source) : ordinary), ...converters, ...given.source },
    sink: { ...sink, ...origin, ...converters, ...given.sink },
  };
}

function plannedKeys({ plan, hasFormerDefaults }: Wishes, { stored }: Form, side: "source" | "sink"): Config {
  const existing = stored[side];
  const omitted = LATER_KEYS[side].filter((key) => (existing ? !Object.hasOwn(existing, key) : hasFormerDefaults));
  return Object.fromEntries(Object.entries(plan[side]).filter(([key]) => !omitted.includes(key))) as Config;
}
