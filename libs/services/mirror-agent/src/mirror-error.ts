import { KafkaError, type KafkaErrorCode } from "@moldau/base";

/** An expected failure, with a message for the administrator. */
export class MirrorError extends Error {
  override name = "MirrorError";

  constructor(
    message: string,
    readonly code: KafkaErrorCode = KafkaError.POLICY_VIOLATION,
  ) {
    super(message);
  }
}

/** A state that normally ends without an administrator, such as an election or a download. */
export function notYet(message: string): MirrorError {
  return new MirrorError(message, KafkaError.LEADER_NOT_AVAILABLE);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
