/** The keys of a partition's objects. They are in lower case, so that a directory on macOS or Windows can hold them. */
import type { Uuid } from "@moldau/base";
import type { Manifest } from "./manifest";

export const MANIFESTS_PREFIX = "manifests/";
export const SEGMENTS_PREFIX = "segments/";

/** A partition as the bucket names it. */
export interface BucketPartition {
  /** The topic id as 32 hexadecimal digits. */
  readonly topicKey: string;
  readonly partition: number;
}

export type ObjectKind = "log" | "index" | "page" | "log-tail";

const BASE64URL = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/** Converts a topic id from base64url to hexadecimal. Its 22 characters have 132 bits, of which the first 128 are the id. */
export function topicKeyOf(topicId: Uuid): string {
  const bits = [...topicId].map((digit) => BASE64URL.indexOf(digit).toString(2).padStart(6, "0")).join("");
  return BigInt(`0b${bits.slice(0, 128)}`)
    .toString(16)
    .padStart(32, "0");
}

export function bucketPartitionOf({ topicId, partition }: { topicId: Uuid; partition: number }): BucketPartition {
  return { topicKey: topicKeyOf(topicId), partition };
}

export function manifestKey({ topicKey, partition }: BucketPartition): string {
  return `${MANIFESTS_PREFIX}${topicKey}/${partition}.json`;
}

/** The prefix of all objects of the partition except its manifest. */
export function objectsPrefix({ topicKey, partition }: BucketPartition): string {
  return `${SEGMENTS_PREFIX}${topicKey}/${partition}/`;
}

export function objectKey(partition: BucketPartition, name: string, kind: ObjectKind): string {
  return `${objectsPrefix(partition)}${name}.${kind}`;
}

/**
 * A name for a new segment or page: `BASE_OFFSET-CLAIM_NUMBER-RANDOM`. The claim number counts how often a leader has taken
 * over the partition's manifest. Each attempt has its own name, so an object is never overwritten.
 * @param random from 0 to 1, exclusive
 */
export function objectName(of: { baseOffset: number; claimNumber: number; random: number }): string {
  const suffix = Math.floor(of.random * 2 ** 32).toString(16);
  return `${String(of.baseOffset).padStart(20, "0")}-${of.claimNumber}-${suffix.padStart(8, "0")}`;
}

/** The parts of a name, or of the key of a segment, an index or a page; undefined for any other text. */
export function parseObjectName(text: string): { name: string; baseOffset: number; claimNumber: number } | undefined {
  const match = /(?:^|\/)((\d{20})-(\d+)-[0-9a-f]{8})(?:\.(?:log|index|page))?$/.exec(text);
  return match ? { name: match[1]!, baseOffset: Number(match[2]), claimNumber: Number(match[3]) } : undefined;
}

/**
 * Finds the longest tail that reaches beyond the manifest. A tail is an object with the records after the last stable offset,
 * which a leader uploads at a clean stop. No manifest lists it, because its transactions can still commit if the cluster starts
 * again. Its name has its end offset in place of a base offset.
 */
export function latestTail(
  keys: Iterable<string>,
  manifest: Pick<Manifest, "mode" | "endOffset">,
): { key: string; endOffset: number } | undefined {
  if (manifest.mode !== "tiered" && manifest.mode !== "copy") return undefined;
  let latest: { key: string; endOffset: number } | undefined;
  for (const key of keys) {
    const endOffset = Number(/\/(\d{20})-\d+-[0-9a-f]{8}\.log-tail$/.exec(key)?.[1]);
    if (endOffset > (latest ?? manifest).endOffset) latest = { key, endOffset };
  }
  return latest;
}

/** The partition that a manifest or an object belongs to; undefined for a key of another form. */
export function partitionOfKey(key: string): BucketPartition | undefined {
  const match = /^(?:manifests|segments)\/([0-9a-f]{32})\/(\d+)(?:\.json|\/)/.exec(key);
  return match ? { topicKey: match[1]!, partition: Number(match[2]) } : undefined;
}

/**
 * Whether the leader that has claimed the manifest with `claimNumber` may delete the object, given the keys that its manifest
 * references. The manifest of a later claim adds only objects of that claim, so it cannot reference this one either.
 */
export function isOrphan(key: string, holder: { claimNumber: number; referenced: ReadonlySet<string> }): boolean {
  const match = /\/\d{20}-(\d+)-[0-9a-f]{8}\.(?:log|index|page)[^/]*$/.exec(key);
  return match !== null && Number(match[1]) <= holder.claimNumber && !holder.referenced.has(key);
}
