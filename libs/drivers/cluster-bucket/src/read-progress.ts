import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { decodeProgress, progressPrefix, type ProgressReport } from "@moldau/tiering";

/** Takes the place of a corrupt report, which proves no progress. */
const NO_PROGRESS: ProgressReport = { atMs: 0, isFinal: false, partitions: [] };

/** Reads the progress reports that the brokers of one generation have stored in the bucket. */
export async function readProgress(
  store: ObjectStore,
  { generation, signal }: CallOptions & { generation: number },
): Promise<ProgressReport[]> {
  const reports: ProgressReport[] = [];
  for await (const { key } of store.list(progressPrefix(generation), { signal })) {
    const decoded = decodeProgress((await store.get(key, { signal })) ?? new Uint8Array());
    reports.push(decoded.ok ? decoded.value : NO_PROGRESS);
  }
  return reports;
}
