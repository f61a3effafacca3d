// Keeps the secrets of connectors out of a backup. A record that has any is saved without them. If the backup has a key, the
// record's last header has its original value, encrypted.
import { randomBytes } from "node:crypto";
import { decrypt, deriveKey, encrypt, KEY_LENGTH_MIN, SALT_BYTES } from "@moldau/config";
import { secretsOfRecord } from "@moldau/workloads";
import { BackupError } from "../backup-error";
import type { SavedRecord } from "./saved-batches";
import type { Encryption, Snapshot } from "./snapshot";

const HEADER = "moldau.sealed.value";
const NOTHING = new Uint8Array();

export interface Sealer {
  /** What a restore needs besides the key. Undefined without a key. */
  readonly encryption: Encryption | undefined;
  /** Returns the record to save, and the keys of its secrets. Undefined if it has none. */
  seal(record: SavedRecord): { record: SavedRecord; keys: readonly string[] } | undefined;
}

/** @throws BackupError if the key is too short */
export async function createSealer(encryptionKey: string | undefined): Promise<Sealer> {
  if (encryptionKey !== undefined && encryptionKey.trim().length < KEY_LENGTH_MIN) {
    throw new BackupError(
      `the encryption key needs at least ${KEY_LENGTH_MIN} characters; create one with: openssl rand -hex 32`,
    );
  }
  const salt = randomBytes(SALT_BYTES);
  const key = encryptionKey === undefined ? undefined : await deriveKey(encryptionKey, salt);
  return {
    encryption: key && { salt: salt.toString("base64"), check: encrypt(NOTHING, key, NOTHING).toString("base64") },
    seal(record) {
      const removed = secretsOfRecord(record);
      if (!removed) return undefined;
      const { offset, timestampMs, value, headers } = record;
      const original = key ? [{ name: HEADER, value: encrypt(value!, key, record.key!) }] : [];
      const saved = { key: record.key, value: Buffer.from(removed.value), headers: [...headers, ...original] };
      return { record: { offset, timestampMs, ...saved }, keys: removed.keys };
    },
  };
}

/** Turns a saved record into the one to restore. */
export type Unseal = (record: SavedRecord) => SavedRecord;

/** @throws BackupError if the plan has encrypted secrets, and neither their key nor `skipsSecrets` is given */
export async function createUnseal(
  { encryption, topics }: Snapshot,
  { encryptionKey, skipsSecrets }: { encryptionKey: string | undefined; skipsSecrets: boolean },
): Promise<Unseal> {
  const topic = topics.find(({ partitions }) => partitions.some(({ hasConnectors }) => hasConnectors));
  if (!encryption || !topic) return (record) => record;
  const bytes = (text: string) => Buffer.from(text, "base64");
  const key = skipsSecrets || !encryptionKey ? undefined : await deriveKey(encryptionKey, bytes(encryption.salt));
  if (!skipsSecrets && !(key && decrypt(bytes(encryption.check), key, NOTHING))) {
    throw new BackupError(
      `the secrets of the connectors in ${topic.name} are encrypted${key ? " with another key" : ""}; ` +
        "pass the backup's key with --encryption-key-file, or pass --without secrets and supply them again",
    );
  }
  return (record) => {
    const last = record.headers.at(-1);
    if (last?.name !== HEADER || !last.value || !record.key) return record;
    const value = key ? decrypt(last.value, key, record.key) : record.value;
    // A header that this key has not encrypted is a part of the record.
    return value === undefined ? record : { ...record, value, headers: record.headers.slice(0, -1) };
  };
}
