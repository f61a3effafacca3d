// The cluster's metadata as one object of the bucket. Credentials are encrypted, or omitted if there is no key.
import { createHash } from "node:crypto";
import { isSecretKey } from "@moldau/config";
import {
  BUCKET_RESOURCE_TYPE,
  ConfigResourceType,
  type MetadataImage,
  type MetadataRecord,
  packEntry,
  readMetadataRecord,
  recordsOf,
  unpackEntry,
  writeMetadataRecord,
} from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { BucketError } from "../bucket-error";
import { damaged, decodeDocument, encodeDocument } from "../documents";
import { nameOf, type StatePointer } from "../owner";
import { ENCRYPTION_KEY, RESTORE_KEY } from "../settings";
import { seal, type Sealed, unseal } from "./sealing";

interface StateDocument {
  /** A packed entry of the metadata log, in base64. */
  readonly records: string;
  /** The number of records with credentials, whether or not `credentials` has them. */
  readonly credentialCount: number;
  readonly credentials?: Sealed;
}

export interface ClusterState {
  readonly records: readonly MetadataRecord[];
  /** Records with credentials that the former cluster had, and that `records` lacks. */
  readonly missingCredentials: number;
}

const RECORDS_PER_ITERATION = 2000;

export async function encodeState(
  image: MetadataImage,
  encryptionKey: string | undefined,
): Promise<{ bytes: Buffer; omittedCredentials: number }> {
  const [plain, secret]: [Uint8Array[], Uint8Array[]] = [[], []];
  for (const each of recordsOf(image)) {
    if (!isState(each)) continue;
    const count = (hasCredentials(each) ? secret : plain).push(writeMetadataRecord(each));
    if (count % RECORDS_PER_ITERATION === 0) await nextIteration();
  }
  const records = packEntry(plain);
  const isSealed = encryptionKey !== undefined && secret.length > 0;
  const document: StateDocument = {
    credentialCount: secret.length,
    ...(isSealed && { credentials: await seal(packEntry(secret), encryptionKey, records) }),
    records: Buffer.from(records.buffer).toString("base64"),
  };
  return { bytes: encodeDocument(document), omittedCredentials: isSealed ? 0 : secret.length };
}

export function sha256Of(bytes: Buffer): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/**
 * Returns undefined if the object does not exist.
 * @throws BucketError if it is damaged, or if its credentials are wanted and cannot be decrypted
 */
export async function readState(
  store: ObjectStore,
  pointer: StatePointer,
  options: CallOptions & { encryptionKey: string | undefined; skipsCredentials: boolean },
): Promise<ClusterState | undefined> {
  const name = nameOf(store, pointer.key);
  const bytes = await store.get(pointer.key, { signal: options.signal });
  if (!bytes) return undefined;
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
      if (records.push(readMetadataRecord(bytes)) % RECORDS_PER_ITERATION === 0) await nextIteration();
    }
  } catch (error) {
    const remedy = "use the release that wrote it, or a later one";
    throw new BucketError(`${name} cannot be read (${(error as Error).message}); ${remedy}`);
  }
  return records;
}

/** Nodes register again, and a restored cluster has its own claim. */
function isState({ name, value }: MetadataRecord): boolean {
  if (name === "ConfigRecord") return value.resourceType !== BUCKET_RESOURCE_TYPE;
  return name !== "RegisterBrokerRecord" && name !== "NodeRolesRecord";
}

function hasCredentials({ name, value }: MetadataRecord): boolean {
  if (name === "ConfigRecord") return value.resourceType === ConfigResourceType.BROKER && isSecretKey(value.name);
  return name === "UserScramCredentialRecord" || name === "DelegationTokenRecord";
}

/** It uses the global timer, which the simulation replaces. */
function nextIteration(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
