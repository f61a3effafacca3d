// The keys of client-side field encryption, in the topic _dek_registry_keys. A key encryption key (KEK) names a key in
// a key management service; a data encryption key (DEK) is stored as clients have encrypted it with its KEK. Source:
// the module dek-registry.
import { LATEST } from "../model/schema";
import { anyObject, flag, integer, object, oneOf, sortedMap, text, read } from "../model/json";
import { Code, RegistryError } from "../registry-error";
import { recordOf, TENANT, type TopicRecord } from "../state/topic-records";

export const algorithmJson = oneOf(["AES128_GCM", "AES256_GCM", "AES256_SIV"], Code.invalidKey);
const DEFAULT_ALGORITHM = "AES256_GCM";
const kekJson = object(
  { name: text, kmsType: text, kmsKeyId: text, kmsProps: sortedMap(text), doc: text, shared: flag, deleted: flag },
  ["name", "kmsType", "kmsKeyId"],
  Code.invalidKey,
);
const dekJson = object(
  {
    kekName: text,
    subject: text,
    algorithm: algorithmJson,
    version: integer,
    encryptedKeyMaterial: text,
    deleted: flag,
  },
  ["kekName", "subject"],
  Code.invalidKey,
);

export function readKek(value: unknown) {
  const { name, kmsType, kmsKeyId, kmsProps = {}, doc, shared = false, deleted = false } = read(kekJson, value);
  return { name, kmsType, kmsKeyId, kmsProps, doc, shared, deleted };
}

export function readDek(value: unknown) {
  const fields = read(dekJson, value);
  const {
    kekName,
    subject,
    algorithm = DEFAULT_ALGORITHM,
    version = 1,
    encryptedKeyMaterial,
    deleted = false,
  } = fields;
  return { kekName, subject, algorithm, version, encryptedKeyMaterial, deleted };
}

export type Kek = ReturnType<typeof readKek> & { ts?: number };
/** A data encryption key. Clients use `ts`, the time of its record, to decide when to rotate it. */
export type Dek = ReturnType<typeof readDek> & { ts?: number };
export type DekFilter = Pick<Dek, "kekName" | "subject"> & Partial<Pick<Dek, "algorithm" | "version" | "deleted">>;

/** The record that stores a key, or its tombstone if `exists` is false. */
export function keyRecord(key: Kek | Dek, exists = true): TopicRecord {
  const isKek = "name" in key;
  const type = isKek ? "KEK" : "DEK";
  const id = isKek
    ? { name: key.name }
    : { kekName: key.kekName, subject: key.subject, algorithm: key.algorithm, version: key.version };
  return recordOf({ tenant: TENANT, ...id, type }, exists ? { ...key, ts: undefined, type } : null);
}

/** The keys that the topic's records have built so far. The option `deleted` makes a lookup include soft-deleted keys. */
export class RegisteredKeys {
  readonly keks = new Map<string, Kek>();
  private readonly deks = new Map<string, Dek>();

  /**
   * Applies one record of the topic.
   * @throws Error for a damaged record
   */
  apply({ key, value, timestampMs: ts }: TopicRecord): void {
    const id = read(anyObject, JSON.parse(key), "key");
    if (id["type"] === "KEK") {
      const name = read(text, id["name"], "key.name");
      if (value === null) this.keks.delete(name);
      else this.keks.set(name, { ...readKek(JSON.parse(value)), ts });
    } else if (id["type"] === "DEK") {
      const name = keyRecord(readDek(id)).key;
      if (value === null) this.deks.delete(name);
      else this.deks.set(name, { ...readDek(JSON.parse(value)), ts });
    }
  }

  /** @throws RegistryError if there is none */
  kek(name: string, { deleted = false } = {}): Kek {
    const found = this.keks.get(name);
    if (found === undefined || (found.deleted && !deleted)) throw keyNotFound(name);
    return found;
  }

  deksUnder(kekName: string, { deleted = false } = {}): Dek[] {
    return [...this.deks.values()].filter((dek) => dek.kekName === kekName && (deleted || !dek.deleted));
  }

  /** Returns the data encryption keys that match a filter, in ascending version order. */
  deksOf({ kekName, subject, algorithm = DEFAULT_ALGORITHM, version, deleted }: DekFilter): Dek[] {
    const all = this.deksUnder(kekName, { deleted })
      .filter((dek) => dek.subject === subject && dek.algorithm === algorithm)
      .sort((a, b) => a.version - b.version);
    return version === LATEST ? all.slice(-1) : all.filter((dek) => version === undefined || dek.version === version);
  }

  /** @throws RegistryError if there are none */
  findDeks(filter: DekFilter): Dek[] {
    this.kek(filter.kekName, filter);
    const found = this.deksOf(filter);
    if (found.length === 0) throw keyNotFound(filter.subject);
    return found;
  }
}

const keyNotFound = (name: string) => new RegistryError(Code.keyNotFound, `Key '${name}' not found`);
