import { isTrue, readCleanupPolicy } from "@moldau/base";
import type { Config, StringKey } from "../config";

type Values = ReadonlyMap<string, string>;

const SYSTEM = "remote.log.storage.system.enable";
const ENABLE = "remote.storage.enable";
/** These are the special values of retention.* and of local.retention.*. */
const UNLIMITED = -1;
const SAME_AS_TOTAL = -2;

const isOn = (values: Values | undefined, key: string) => isTrue(values?.get(key));

/** What is wrong with a node's keys for remote storage, taken together. */
export function remoteStorageProblems(config: Pick<Config, "string" | "boolean">): string[] {
  const has = (key: StringKey) => config.string(key) !== "";
  const problems: string[] = [];
  if (config.boolean(SYSTEM) && !has("moldau.remote.storage.url")) {
    problems.push(`${SYSTEM}=true needs moldau.remote.storage.url, such as s3://BUCKET/PREFIX or file:///FOLDER`);
  }
  if (has("moldau.remote.storage.access.key.id") !== has("moldau.remote.storage.secret.access.key")) {
    problems.push(
      "set both moldau.remote.storage.access.key.id and moldau.remote.storage.secret.access.key, or neither",
    );
  }
  return problems;
}

/**
 * What is wrong with a topic's keys for tiered storage. Programs may match the beginnings of Kafka's messages, so
 * these begin with the same words. Source: LogConfig.validateTopicLogConfigValues.
 */
export function tieredTopicProblem(
  { values, current }: { values: Values; current: Values | undefined },
  config: Pick<Config, "text" | "topicDefaults">,
): string | undefined {
  if (!isOn(values, ENABLE)) {
    if (!isOn(current, ENABLE) || isOn(values, "remote.log.delete.on.disable")) return undefined;
    return (
      "It is invalid to disable remote storage without deleting remote data. " +
      `To keep the data and stop uploads, set ${ENABLE}=true,remote.log.copy.disable=true. ` +
      `To delete it, set ${ENABLE}=false,remote.log.delete.on.disable=true.`
    );
  }
  if (!isOn(current, ENABLE) && config.text(SYSTEM).toLowerCase() !== "true") {
    return (
      "Tiered Storage functionality is disabled in the broker. " +
      `Set ${SYSTEM}=true and moldau.remote.storage.url on all controllers and brokers.`
    );
  }
  const defaults = config.topicDefaults();
  const inForce = (key: string) => values.get(key) ?? defaults.get(key);
  if (readCleanupPolicy(inForce("cleanup.policy")).compacts) {
    return "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.";
  }
  const isReadOnly = isOn(values, "remote.log.copy.disable");
  return limitsProblem("bytes", inForce, isReadOnly) ?? limitsProblem("ms", inForce, isReadOnly);
}

function limitsProblem(
  unit: "bytes" | "ms",
  inForce: (key: string) => string | undefined,
  isReadOnly: boolean,
): string | undefined {
  const totalKey = `retention.${unit}`;
  const localKey = `local.retention.${unit}`;
  const lagKey = `remote.copy.lag.${unit}`;
  const total = Number(inForce(totalKey) ?? UNLIMITED);
  const given = Number(inForce(localKey) ?? SAME_AS_TOTAL);
  const local = given === SAME_AS_TOTAL ? total : given;
  const lag = Number(inForce(lagKey) ?? 0);
  if (total >= 0 && (local < 0 || local > total)) {
    return `Invalid value ${local} for configuration ${localKey}: Value must not be ${local < 0 ? "-1" : `more than ${totalKey}`}, because ${totalKey} is ${total}`;
  }
  if (isReadOnly && local !== total) {
    return `When remote.log.copy.disable is true, ${localKey} must be -2 or equal to ${totalKey}, because new records are not uploaded.`;
  }
  if (local >= 0 && lag > local) {
    return `Invalid value ${lag} for configuration ${lagKey}: Value must not exceed ${localKey}, which is ${local}`;
  }
  return undefined;
}
