// Writes and reads the state: the cluster's metadata as one object of the bucket, with a spare copy. The owner object points at
// the current state. Credentials are encrypted, or omitted if there is no key.

import { createHash } from "node:crypto";
import { isSecretKey, seal, type Sealed, unseal } from "@moldau/config";
import {
  type BucketClaim,
  bucketTermOf,
  ConfigResourceType,
  type MetadataImage,
  type MetadataRecord,
  packEntry,
  readMetadataRecord,
  recordPolicyOf,
  recordsOf,
  secretsKeyOf,
  unpackEntry,
  writeMetadataRecord,
} from "@moldau/metadata";
import { type CallOptions, type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { BucketError } from "@moldau/restore";
import { ARCHIVED, type Decoded, MISSING } from "@moldau/tiering";
import { damaged, decodeDocument, encodeDocument } from "../documents";
import { nameOf, type Owner, type StatePointer } from "../owner";
import { ENCRYPTION_KEY, RESTORE_KEY } from "../settings";

interface StateDocument {
  /** A packed entry of the metadata log, in base64. */
  readonly records: string;
  /** The number of records with credentials, whether or not `credentials` has them. */
  readonly credentialCount: number;
  readonly credentials?: Sealed;
  /** What is needed to rebuild the owner. The states that release 0.3 uploaded lack it. */
  readonly uploader?: { readonly id: string; readonly term: string | undefined; readonly uploadedMs: number };
}

export interface ClusterState {
  readonly records: readonly MetadataRecord[];
  /** Records with credentials that the former cluster had, and that `records` lacks. */
  readonly missingCredentials: number;
}

/** Encoding and decoding yield to the event loop after this many records. */
const RECORDS_PER_ITERATION = 2000;

export const STATE_PREFIX = "cluster/state/";
export const SPARE_PREFIX = "cluster/spare/";

export interface StateContent extends CallOptions {
  readonly image: MetadataImage;
  readonly claim: BucketClaim;
  readonly encryptionKey: string | undefined;
  readonly nowMs: number;
}

/** Nothing else in the bucket has settings, users and ACLs, so each state is stored twice. */
export function spareKeyOf(stateKey: string): string {
  return stateKey.replace(STATE_PREFIX, SPARE_PREFIX);
}

/** Whether the state was uploaded with a spare copy. The states that release 0.3 uploaded have neither that copy nor a term. */
export function hasSpareCopy(pointer: StatePointer | undefined): pointer is StatePointer & { term: string } {
  return pointer?.term !== undefined;
}

/** Parses a key of the form `cluster/state/GENERATION-OFFSET-HASH.json`, or that of a spare copy. */
export function parseStateKey(
  key: string,
): { key: string; generation: number; offset: number; hash: string } | undefined {
  const match = /^cluster\/(?:state|spare)\/(\d+)-(\d+)-([0-9a-f]{16})\.json/.exec(key);
  return match ? { key, generation: Number(match[1]), offset: Number(match[2]), hash: match[3]! } : undefined;
}

/** Writes the state and its spare copy. No owner points at them yet. */
export async function putState(
  store: ObjectStore,
  content: StateContent,
): Promise<{ state: StatePointer; omittedCredentials: number }> {
  const { image, claim, nowMs: uploadedMs, signal } = content;
  const [{ generation }, { offset }] = [claim, image];
  const { bytes, omittedCredentials } = await encodeState(content);
  const sha256 = sha256Of(bytes);
  const key = `${STATE_PREFIX}${generation}-${offset}-${sha256.slice(0, 16)}.json`;
  await Promise.all([key, spareKeyOf(key)].map((each) => store.put(each, bytes, { signal })));
  return { state: { key, sha256, generation, offset, term: bucketTermOf(image), uploadedMs }, omittedCredentials };
}

async function encodeState({
  image,
  claim,
  encryptionKey,
  nowMs,
}: StateContent): Promise<{ bytes: Buffer; omittedCredentials: number }> {
  const [plain, secret]: [Uint8Array[], Uint8Array[]] = [[], []];
  for (const each of recordsOf(image)) {
    if (!isState(each)) continue;
    const count = (hasCredentials(each) ? secret : plain).push(writeMetadataRecord(each));
    if (count % RECORDS_PER_ITERATION === 0) await nextIteration();
  }
  const records = packEntry(plain);
  const isSealed = encryptionKey !== undefined && secret.length > 0;
  // The loss of the secrets key matters only to connectors, and a restore names those itself.
  const credentialCount = secret.length - (secretsKeyOf(image) ? 1 : 0);
  const document: StateDocument = {
    uploader: { id: claim.id, term: bucketTermOf(image), uploadedMs: nowMs },
    credentialCount,
    ...(isSealed && { credentials: await seal(packEntry(secret), encryptionKey, records) }),
    records: Buffer.from(records.buffer).toString("base64"),
  };
  return { bytes: encodeDocument(document), omittedCredentials: isSealed ? 0 : credentialCount };
}

function sha256Of(bytes: Buffer): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/** Reads one copy of a state, and checks it against the hash in its key. */
export async function readStateCopy(
  store: ObjectStore,
  key: string,
  { signal }: CallOptions,
): Promise<Decoded<Buffer>> {
  try {
    const value = await store.get(key, { signal });
    if (value && sha256Of(value).slice(0, 16) === parseStateKey(key)?.hash) return { ok: true, value };
    return { ok: false, defect: value ? "has a wrong SHA-256" : MISSING };
  } catch (error) {
    if (error instanceof ObjectStoreError && error.reason === "archived") return { ok: false, defect: ARCHIVED };
    throw error;
  }
}

async function readEitherCopy(store: ObjectStore, key: string, options: CallOptions): Promise<Decoded<Buffer>> {
  const first = await readStateCopy(store, key, options);
  const spare = first.ok ? first : await readStateCopy(store, spareKeyOf(key), options);
  return spare.ok ? spare : first;
}

/** The owner that the upload of this state has written; undefined if the state is damaged. */
export async function ownerOfState(store: ObjectStore, key: string, options: CallOptions): Promise<Owner | undefined> {
  const read = await readEitherCopy(store, key, options);
  if (!read.ok) return undefined;
  const name = nameOf(store, key);
  const document = decodeDocument<StateDocument>(name, read.value, { records: "string" });
  const records = await decodeRecords(name, Buffer.from(document.records, "base64"));
  const clusterId = records.find((each) => each.name === "ClusterIdRecord")?.value.clusterId ?? "";
  const { generation, offset } = parseStateKey(key)!;
  const { id = "", term, uploadedMs = 0 } = document.uploader ?? {};
  return {
    generation,
    id,
    clusterId,
    state: { key, sha256: sha256Of(read.value), generation, offset, term, uploadedMs },
  };
}

/**
 * Returns undefined if the object does not exist, and has no spare copy.
 * @throws BucketError if it is damaged, or if its credentials are wanted and cannot be decrypted
 */
export async function readState(
  store: ObjectStore,
  pointer: StatePointer,
  options: CallOptions & { encryptionKey: string | undefined; skipsCredentials: boolean },
): Promise<ClusterState | undefined> {
  const name = nameOf(store, pointer.key);
  const read = await readEitherCopy(store, pointer.key, options);
  if (!read.ok && read.defect === MISSING) return undefined;
  if (!read.ok) throw damaged(name, `it ${read.defect}`);
  const bytes = read.value;
  if (sha256Of(bytes) !== pointer.sha256) throw damaged(name, "its SHA-256 is wrong");
  const document = decodeDocument<StateDocument>(name, bytes, { records: "string", credentialCount: "number" });
  const plain = Buffer.from(document.records, "base64");
  const records = await decodeRecords(name, plain);
  if (!document.credentials || options.skipsCredentials) {
    return { records, missingCredentials: document.credentialCount };
  }
  const { encryptionKey } = options;
  const secret = encryptionKey === undefined ? undefined : await unseal(document.credentials, encryptionKey, plain);
  if (!secret) {
    throw new BucketError(
      `${name} has encrypted credentials, and ${ENCRYPTION_KEY} ${encryptionKey ? "does not decrypt them" : "is not set"}. ` +
        `Set it to the former cluster's key, or set ${RESTORE_KEY}=without-credentials to discard them`,
    );
  }
  return { records: records.concat(await decodeRecords(name, secret)), missingCredentials: 0 };
}

async function decodeRecords(name: string, entry: Uint8Array): Promise<MetadataRecord[]> {
  const records: MetadataRecord[] = [];
  try {
    for (const bytes of unpackEntry(entry)) {
      records.push(readMetadataRecord(bytes));
      if (records.length % RECORDS_PER_ITERATION === 0) await nextIteration();
    }
  } catch (error) {
    const remedy = "use the release that wrote it, or a later one";
    throw new BucketError(`${name} cannot be read (${(error as Error).message}); ${remedy}`);
  }
  return records;
}

/**
 * Whether the record belongs in the uploaded state. Nodes register again, and a restored cluster has its own claim. It does
 * inherit the deleted topics.
 */
function isState({ name, value }: MetadataRecord): boolean {
  const inBucket = name === "ConfigRecord" && recordPolicyOf(value)?.inBucket;
  if (inBucket === "nothing" || inBucket === "position") return false;
  return name !== "RegisterBrokerRecord" && name !== "NodeRolesRecord";
}

function hasCredentials({ name, value }: MetadataRecord): boolean {
  if (name === "ConfigRecord" && recordPolicyOf(value)?.readers === "nodes") return true;
  if (name === "ConfigRecord") return value.resourceType === ConfigResourceType.BROKER && isSecretKey(value.name);
  return name === "UserScramCredentialRecord" || name === "DelegationTokenRecord";
}

/** Yields to the event loop. It uses the global timer, which the simulation replaces. */
function nextIteration(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
