// Decides changes to the keys of client-side field encryption, and returns the records to write. A key encryption key (KEK)
// names a key in a key management service (KMS). A data encryption key (DEK) is stored as a client has encrypted it with its
// KEK. This registry never calls a KMS, so it rejects what would need one. A key must be soft-deleted before it can be deleted
// permanently.

import { isEqual } from "../model/schema";
import { checkSubject } from "../model/subjects";
import { Code, RegistryError } from "../registry-error";
import type { Decision } from "../state/topic-records";
import { type Dek, type DekFilter, type Kek, keyRecord, readKek, type RegisteredKeys } from "./registered-keys";

export function createKek(keys: RegisteredKeys, kek: Kek): Decision<undefined> {
  if (!/^[\p{L}_][\p{L}\p{Nd}_-]{0,255}$/u.test(kek.name)) {
    throw new RegistryError(
      Code.invalidKey,
      "name must be at most 256 letters, digits, _ and -, beginning with a letter or _",
    );
  }
  if (kek.shared) throw needsKms("a shared key");
  return create(kek, keys.keks.get(kek.name));
}

/** Updates a KEK. Its key in the key management service cannot change, because the DEKs were encrypted with it. */
export function updateKek(keys: RegisteredKeys, name: string, update: Record<string, unknown>): Decision<undefined> {
  const old = keys.kek(name);
  const { kmsProps = old.kmsProps, doc = old.doc, shared = old.shared } = update;
  const kek = readKek({ ...old, kmsProps: kmsProps ?? old.kmsProps, doc, shared });
  if (kek.shared && !old.shared) throw needsKms("a shared key");
  return put([kek]);
}

/** `rewrap`: the client has encrypted an existing key again, after its KEK was rotated. */
export function createDek(keys: RegisteredKeys, dek: Dek, rewrap: boolean): Decision<undefined> {
  checkSubject(dek.subject);
  // This throws if the KEK does not exist, as `findDeks` below does for the key to rewrap.
  keys.kek(dek.kekName, dek);
  if (dek.version < 1) throw new RegistryError(Code.invalidVersion, "the versions of a key begin at 1");
  if (dek.encryptedKeyMaterial === undefined) throw needsKms("a key without encryptedKeyMaterial");
  if (rewrap) keys.findDeks(dek);
  return rewrap ? put([dek]) : create(dek, keys.deksOf({ ...dek, deleted: true })[0]);
}

export function deleteKek(keys: RegisteredKeys, name: string, permanent: boolean): Decision<undefined> {
  const kek = keys.kek(name, { deleted: true });
  if (keys.deksUnder(name, { deleted: permanent }).length === 0) return remove([kek], permanent);
  throw new RegistryError(Code.keyInUse, `${name} has data encryption keys; delete them first`);
}

export function deleteDeks(keys: RegisteredKeys, filter: DekFilter, permanent: boolean): Decision<undefined> {
  return remove(keys.findDeks({ ...filter, deleted: true }), permanent);
}

export function undeleteKek(keys: RegisteredKeys, name: string): Decision<undefined> {
  return setDeleted([keys.kek(name, { deleted: true })], false);
}

export function undeleteDeks(keys: RegisteredKeys, filter: DekFilter): Decision<undefined> {
  const deks = keys.findDeks({ ...filter, deleted: true });
  if (!keys.kek(filter.kekName, { deleted: true }).deleted) return setDeleted(deks, false);
  throw new RegistryError(Code.keySoftDeleted, `${filter.kekName} is deleted; undelete it first`);
}

export function needsKms(what: string): RegistryError {
  return new RegistryError(
    Code.invalidKey,
    `${what} needs access to the key management service, which only clients have here`,
  );
}

/** Creates a key. A soft-deleted key may return as it was. It is never replaced: records may be encrypted with it. */
function create<Key extends Kek | Dek>(key: Key, old: Key | undefined): Decision<undefined> {
  const isReturn = old?.deleted && isEqual(keyRecord({ ...old, deleted: false }), keyRecord(key));
  if (old === undefined || isReturn) return put([key]);
  throw new RegistryError(Code.keyExists, "this key already exists");
}

function remove(keys: readonly (Kek | Dek)[], permanent: boolean): Decision<undefined> {
  if (!permanent) return setDeleted(keys, true);
  if (keys.every(({ deleted }) => deleted))
    return { result: undefined, writes: keys.map((key) => keyRecord(key, false)) };
  throw new RegistryError(Code.keyNotSoftDeleted, "the key must be deleted without permanent=true first");
}

function setDeleted(keys: readonly (Kek | Dek)[], deleted: boolean): Decision<undefined> {
  return put(keys.filter((key) => key.deleted !== deleted).map((key) => ({ ...key, deleted })));
}

function put(keys: readonly (Kek | Dek)[]): Decision<undefined> {
  return { result: undefined, writes: keys.map((key) => keyRecord(key)) };
}
