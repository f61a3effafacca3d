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

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
