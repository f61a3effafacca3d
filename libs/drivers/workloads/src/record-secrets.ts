import { type RemovedSecrets, removeSecrets } from "@moldau/health";
import { textRecordOf } from "./review";

const PREFIXES = ["connector-", "task-"].map((prefix) => Buffer.from(prefix));

/** Whether the key `bytes[start, start + length)` begins like those of the records in which Connect stores configurations. */
export function isLikeConnectKey(bytes: Uint8Array, start: number, length: number): boolean {
  for (const prefix of PREFIXES) {
    let same = 0;
    while (same < Math.min(length, prefix.length) && bytes[start + same] === prefix[same]) same++;
    if (same === prefix.length) return true;
  }
  return false;
}

/** Works like `removeSecrets`, for a record of any topic. It decodes only those whose keys are like Connect's. */
export function secretsOfRecord(record: {
  key: Uint8Array | null;
  value: Uint8Array | null;
}): RemovedSecrets | undefined {
  const { key } = record;
  const isCandidate = key !== null && isLikeConnectKey(key, 0, key.length);
  return isCandidate ? removeSecrets(textRecordOf(record)) : undefined;
}
