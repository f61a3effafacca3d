import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Uuid } from "@moldau/base";
import type { MetadataRecord } from "@moldau/metadata";
import { META_PROPERTIES_FILE, readMetaProperties, writeMetaProperties } from "@moldau/segment-store";
import { OfflineError } from "../errors";
import { kafkaSnapshot } from "../kafka-snapshot";

/** The first records of a new cluster. Kafka before 4.2 writes and reads this file too. Source: BootstrapDirectory. */
export const BOOTSTRAP_FILE = "bootstrap.checkpoint";

export interface FormatPlan {
  readonly directories: readonly string[];
  /** The one of `directories` that holds the metadata log. */
  readonly metadataDirectory: string;
  readonly clusterId: Uuid;
  readonly nodeId: number;
  readonly records: readonly MetadataRecord[];
  readonly ignoreFormatted: boolean;
  readonly newUuid: () => Uuid;
  readonly nowMs: number;
}

/**
 * Notes in each directory which cluster and node it belongs to, and in that of the metadata how a new cluster begins. Returns the
 * directories that were not formatted before. @throws OfflineError
 */
export function formatDirectories(plan: FormatPlan): string[] {
  const isFormatted = (directory: string) => existsSync(join(directory, META_PROPERTIES_FILE));
  const formatted = plan.directories.filter(isFormatted);
  if (formatted.length > 0 && !plan.ignoreFormatted) {
    throw new OfflineError(
      `Log directory ${formatted[0]} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    );
  }
  for (const directory of formatted) requireSameCluster(directory, plan);
  const fresh = plan.directories.filter((directory) => !formatted.includes(directory));
  for (const directory of fresh) {
    try {
      mkdirSync(directory, { recursive: true });
      if (directory === plan.metadataDirectory) {
        const facts = { epoch: 0, kraftVersion: 0, nowMs: plan.nowMs };
        // Only the owner may read the file, because its SCRAM keys allow passwords to be guessed offline.
        replace(join(directory, BOOTSTRAP_FILE), kafkaSnapshot(plan.records, facts), 0o400);
      }
      const { clusterId, nodeId, newUuid, nowMs } = plan;
      const meta = writeMetaProperties({ clusterId, nodeId, directoryId: newUuid() }, new Date(nowMs).toISOString());
      // meta.properties is written last, because it marks the directory as formatted.
      replace(join(directory, META_PROPERTIES_FILE), Buffer.from(meta), 0o644);
    } catch (error) {
      throw new OfflineError(`${directory} cannot be formatted: ${(error as Error).message}`);
    }
  }
  return fresh;
}

function requireSameCluster(directory: string, { clusterId }: FormatPlan): void {
  const meta = readMetaProperties(readFileSync(join(directory, META_PROPERTIES_FILE), "utf8"));
  if (meta === undefined || meta.clusterId === clusterId.trimEnd()) return;
  throw new OfflineError(`${directory} belongs to cluster ${meta.clusterId}, not to ${clusterId}`);
}

function replace(path: string, content: Uint8Array, mode: number): void {
  writeFileSync(`${path}.tmp`, content, { mode, flush: true });
  renameSync(`${path}.tmp`, path);
}
