// Removes the secrets from the records of Connect's config topic, for the copies in a bucket or a backup.
import { embeddedSecrets, isProviderReference, isSecretPluginKey, replaceSecrets } from "@moldau/base";
import { ConnectConfigKey, MISSING_SECRET, SECRET_KEYS_FIELD } from "@moldau/extensions";
import { fieldsOf, type TextRecord } from "./restored-cluster";

/** The passwords of built-in connectors whose names do not show it. The stored records of earlier releases do not list them. */
const BUILT_IN_KEYS =
  /^(?:headers|http\.request\.(?:headers|parameters)|s3\.credentials\.provider\.sts\.role\.external\.id)$/;

export interface RemovedSecrets {
  /** The record's value, with `MISSING_SECRET` in place of each secret. */
  readonly value: string;
  /** The configuration keys that had a secret. */
  readonly keys: readonly string[];
}

/** Returns undefined unless the record is the configuration of a connector or a task, and has a secret. */
export function removeSecrets({ key, value }: TextRecord): RemovedSecrets | undefined {
  if (!key.startsWith(ConnectConfigKey.connector) && !key.startsWith(ConnectConfigKey.task)) return undefined;
  const fields = fieldsOf(value);
  const properties = Object(fields.properties) as Record<string, unknown>;
  if (!("connector.class" in properties || "task.class" in properties)) return undefined;
  const declared = new Set([fields[SECRET_KEYS_FIELD]].flat());
  const changed = Object.entries(properties).flatMap(([name, text]) => {
    if (typeof text !== "string") return [];
    const rest = withoutSecret({ key: name, value: text }, declared.has(name));
    return rest === text ? [] : [[name, rest] as const];
  });
  if (changed.length === 0) return undefined;
  return {
    value: JSON.stringify({ ...fields, properties: { ...properties, ...Object.fromEntries(changed) } }),
    keys: changed.map(([name]) => name),
  };
}

/** A reference to a config provider is no secret, and stays. */
function withoutSecret({ key, value }: { key: string; value: string }, isDeclared: boolean): string {
  if (isProviderReference(value)) return value;
  // A JAAS configuration often has only a reference in place of its password.
  const embedded = embeddedSecrets({ [key]: value });
  if (key.endsWith("jaas.config") && embedded.length > 0 && embedded.every(isProviderReference)) return value;
  if (isDeclared || isSecretPluginKey(key) || BUILT_IN_KEYS.test(key)) return MISSING_SECRET;
  const rest = replaceSecrets({ key, value }, () => MISSING_SECRET);
  // The position of a password in a text that is no URL is uncertain, so the whole text is removed.
  const remains = embeddedSecrets({ [key]: rest }).some(
    (each) => each !== MISSING_SECRET && !isProviderReference(each),
  );
  return remains ? MISSING_SECRET : rest;
}
