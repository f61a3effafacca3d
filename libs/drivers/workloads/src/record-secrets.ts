import { type RemovedSecrets, removeSecrets } from "@moldau/health";
import { textRecordOf } from "./review";

const PREFIXES = ["connector-", "task-"].map((prefix) => Buffer.from(prefix));

/** Works like `removeSecrets`, for a record of any topic. It decodes only those whose keys are like Connect's. */
export function secretsOfRecord(record: {
  key: Uint8Array | null;
  value: Uint8Array | null;
}): RemovedSecrets | undefined {
  const { key } = record;
  const isCandidate = key !== null && PREFIXES.some((prefix) => prefix.every((byte, i) => key[i] === byte));
  return isCandidate ? removeSecrets(textRecordOf(record)) : undefined;
}
