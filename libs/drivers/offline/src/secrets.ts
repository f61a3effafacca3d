import { isSecretKey } from "@moldau/config";
import {
  ConfigResourceType,
  type MetadataRecord,
  readMetadataRecord,
  recordPolicyOf,
  writeMetadataRecord,
} from "@moldau/metadata";
import type { FieldJson } from "@moldau/protocol";

const REDACTED = "(redacted)";
const NOTHING = new Uint8Array();
const scramSecrets: ReadonlySet<string> = new Set(["salt", "storedKey", "serverKey"]);

/** Removes the secrets from a metadata record: the secret settings of nodes, and the SCRAM keys of users. */
export function withoutSecrets(record: MetadataRecord): MetadataRecord {
  if (record.name === "UserScramCredentialRecord") {
    const value = { ...record.value, salt: NOTHING, storedKey: NOTHING, serverKey: NOTHING };
    return { name: record.name, value };
  }
  if (record.name !== "ConfigRecord" || record.value.value === null || !isSecretConfig(record.value)) return record;
  return { name: record.name, value: { ...record.value, value: REDACTED } };
}

/** Removes the secrets from a framed record, which may be printed as text. A record that cannot be read is returned unchanged. */
export function bytesWithoutSecrets(bytes: Uint8Array): Uint8Array {
  try {
    const record = readMetadataRecord(bytes);
    const shown = withoutSecrets(record);
    return shown === record ? bytes : writeMetadataRecord(shown);
  } catch {
    return bytes;
  }
}

/**
 * Hides the secrets of a record that is printed as JSON, although Kafka's tool prints them. Source: RecordRedactor, which
 * Kafka uses for its logs.
 */
export const secretsAsJson: FieldJson = (field, value, owner) => {
  const isConfigValue = field.name === "value" && value !== null;
  const isSecret = scramSecrets.has(field.name) || (isConfigValue && isSecretConfig(owner as ConfigFields));
  return isSecret ? JSON.stringify(REDACTED) : undefined;
};

interface ConfigFields {
  readonly resourceType?: number;
  readonly resourceName?: string;
  readonly name?: string;
}

function isSecretConfig(fields: ConfigFields): boolean {
  return (
    recordPolicyOf(fields)?.readers === "nodes" ||
    (fields.resourceType === ConfigResourceType.BROKER && isSecretKey(fields.name ?? ""))
  );
}
