import { STOPPED_BY_RESTORE } from "@moldau/extensions";
import { resetAdvice } from "@moldau/problems";
import { StreamsRuntimeError } from "../errors";
/** @throws StreamsRuntimeError if a restore of the cluster has left a marker topic for the application */
export function checkRestoreHold(applicationId: string, topics: readonly { name: string }[]): void {
  const marker = applicationId + STOPPED_BY_RESTORE;
  if (!topics.some(({ name }) => name === marker)) return;
  throw new StreamsRuntimeError(
    "STATE_MISMATCH",
    `A restore has stopped ${applicationId}, because its offsets and state may disagree with the restored topics. ` +
      `${resetAdvice(applicationId)} To continue with the restored state, run "moldau topic delete ${marker}".`,
  );
}
