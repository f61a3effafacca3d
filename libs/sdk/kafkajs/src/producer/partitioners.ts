import { murmur2 } from "@moldau/base";
import type { ICustomPartitioner, Logger } from "../api";
import { dataOf } from "./record-of";

/** Messages without a key go to the partitions that have a leader, in rotation. */
function partitionerWith(hash: (key: Uint8Array) => number): ICustomPartitioner {
  return () => {
    const turns = new Map<string, number>();
    return ({ topic, message, partitionMetadata: partitions }) => {
      if (message.partition !== undefined && message.partition !== null) return message.partition;
      const key = dataOf(message.key);
      if (key !== null)
        return (hash(typeof key === "string" ? Buffer.from(key) : key) & 0x7fff_ffff) % partitions.length;
      let turn = turns.get(topic) ?? Math.floor(Math.random() * partitions.length);
      for (let tried = 0; tried <= partitions.length; tried++) {
        turn = (turn + 1) % partitions.length;
        if (partitions[turn]!.leader >= 0) break;
      }
      turns.set(topic, turn);
      return partitions[turn]!.partitionId;
    };
  };
}

/**
 * The hash of kafkajs 1.x. It differs from MurmurHash2 in two ways, which decide where existing keys are: products are rounded to
 * doubles instead of wrapping, and an incomplete last word is mixed in twice.
 */
function legacyHash(key: Uint8Array): number {
  const multiplier = 0x5bd1_e995;
  let hash = 0x9747_b28c ^ key.length;
  let word = 0;
  for (let at = 0; at < key.length; at += 4) {
    word = key[at]! | ((key[at + 1] ?? 0) << 8) | ((key[at + 2] ?? 0) << 16) | ((key[at + 3] ?? 0) << 24);
    const product = word * multiplier;
    hash = (hash * multiplier) ^ ((product ^ (product >>> 24)) * multiplier);
  }
  if (key.length % 4 !== 0) hash = (hash ^ word) * multiplier;
  hash = (hash ^ (hash >>> 13)) * multiplier;
  return hash ^ (hash >>> 15);
}

const javaCompatible = partitionerWith(murmur2);

export const Partitioners: Record<
  "DefaultPartitioner" | "JavaCompatiblePartitioner" | "LegacyPartitioner",
  ICustomPartitioner
> = {
  DefaultPartitioner: javaCompatible,
  JavaCompatiblePartitioner: javaCompatible,
  LegacyPartitioner: partitionerWith(legacyHash),
};

let isDefaultReported = false;

/**
 * Warns once per process about the default partitioner, as kafkajs 2 does. A package override may also give this module to
 * libraries that were written for kafkajs 1.
 */
export function reportDefaultPartitioner(logger: Logger): void {
  if (isDefaultReported || process.env.KAFKAJS_NO_PARTITIONER_WARNING !== undefined) return;
  isDefaultReported = true;
  logger.warn(
    "The default partitioner is that of kafkajs 2, which sends keys to other partitions than kafkajs 1 did. " +
      "If this producer ran on kafkajs 1, set createPartitioner: Partitioners.LegacyPartitioner. " +
      "KAFKAJS_NO_PARTITIONER_WARNING=1 turns this warning off.",
  );
}
