// Takes the place of the state store's policy. A run lasts only seconds, in which few commits would otherwise reach a file.
import * as real from "../../../../libs/streams/state-store/src/directory/write-policy";

/** @public The bundle gives it to the state store. */
export function writePolicyOf(fileCount: number): real.WritePolicy {
  const policy = real.writePolicyOf(fileCount);
  return { ...policy, intervalMs: policy.intervalMs / 10 };
}
