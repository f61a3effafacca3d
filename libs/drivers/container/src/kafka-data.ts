import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Whether a node of Apache Kafka has written the directory, and in which mode it ran. */
export function holdsDataOfKafka(directory: string): "KRaft" | "ZooKeeper" | undefined {
  if (hasMetadataOfKafka(directory)) return "KRaft";
  return isOfZooKeeper(directory) ? "ZooKeeper" : undefined;
}

/** Version 0 of meta.properties is that of brokers with ZooKeeper. */
function isOfZooKeeper(directory: string): boolean {
  try {
    return /^version\s*=\s*0\s*$/m.test(readFileSync(join(directory, "meta.properties"), "utf8"));
  } catch {
    return false;
  }
}

/**
 * Whether a directory has Kafka's metadata log. Every Kafka node has it in `.log` segments, and Moldau's files have another
 * extension.
 */
function hasMetadataOfKafka(directory: string): boolean {
  try {
    return readdirSync(join(directory, "__cluster_metadata-0")).some((name) => /^\d{20}\.log$/.test(name));
  } catch {
    return false;
  }
}
