// The explicit settings that a capture would not obey. The commands check them before they make a connector a capture.
// The worker accepts them, because a capture stores some of these values itself.
import { isTrue, readCleanupPolicy } from "@moldau/base";
import { replacedByCapture } from "./capture-keys";

type Keys = Readonly<Record<string, string>>;

const isFalse = (value: string | undefined): boolean => value?.trim().toLowerCase() === "false";
const skipsRemovals = (source: Keys): boolean => /\b[dt]\b/i.test(source["skipped.operations"] ?? "");

/** The keys that select other events than a capture has, or let them expire. `config` has only the keys that the user has set. */
export function overriddenByCapture(config: Keys): string[] {
  const keys = [
    ...replacedByCapture(config).filter((key) => key !== "capture"),
    ...(config["skipped.operations"] ? ["skipped.operations"] : []),
    ...retentionKeys(config).filter((key) => config[key]!.trim() !== "-1"),
  ];
  return [...new Set(keys)];
}

/** The keys that have no effect, because a capture repairs gaps, skips a bad row, and compacts its topics. */
export function ignoredByCapture(config: Keys): string[] {
  return [
    ...(config["offset.mismatch.strategy"] ? ["offset.mismatch.strategy"] : []),
    ...(config["errors.tolerance"]?.trim().toLowerCase() === "none" ? ["errors.tolerance"] : []),
    ...retentionKeys(config).filter((key) => config[key]!.trim() === "-1"),
  ];
}

/** The stored keys with which a source or the sink of its copy keeps rows that the tables have lost. A capture writes delete events for these rows. */
export function keysThatKeepRows(source: Keys, sink: Keys | undefined): string[] {
  // A sink that skips deletes keeps its rows anyway.
  if (sink && !isTrue(sink["delete.enabled"])) return [];
  return [...(skipsRemovals(source) ? ["skipped.operations"] : []), ...(sink ? overriddenInSinkOfCapture(sink) : [])];
}

/** Whether a copy has a stored key that `moldau connect copy` obeys by creating no capture, although a capture would accept it. */
export function obeysKeysWithoutCapture(source: Keys, sink: Keys): boolean {
  return skipsRemovals(source) || overriddenInSinkOfCapture(sink).length > 0;
}

/** The keys of a sink that treat truncations differently from deletes. A capture turns a truncation into deletes. */
export function overriddenInSinkOfCapture(config: Keys): string[] {
  const truncates = config["truncate.enabled"];
  if (!isTrue(config["delete.enabled"])) return isTrue(truncates) ? ["truncate.enabled"] : [];
  const dropsTruncations = (key: string) => config[key]?.trim().endsWith("ExtractNewRecordState");
  const transforms = (config.transforms?.match(/[^,\s]+/g) ?? []).map((name) => `transforms.${name}.type`);
  return [...(isFalse(truncates) ? ["truncate.enabled"] : []), ...transforms.filter(dropsTruncations)];
}

/** The keys that keep all events, for a time or without limit. A capture's topics keep the last event of each row. */
export function retentionKeys(config: Keys): string[] {
  return Object.keys(config).filter((key) => {
    const group = /^(topic\.creation\.[^.]+)\.(cleanup\.policy|retention\.(ms|bytes))$/.exec(key)?.[1];
    return group !== undefined && !readCleanupPolicy(config[`${group}.cleanup.policy`]).onlyCompacts;
  });
}
