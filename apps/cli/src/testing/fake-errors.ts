import { type KafkaErrorCode, kafkaErrorName } from "@moldau/base";

export class FakeClientError extends Error {
  override readonly name = "KafkaClientError";
  readonly retriable = false;
  readonly detail: string | null;
  constructor(
    readonly code: KafkaErrorCode,
    message?: string,
  ) {
    super(message ?? kafkaErrorName(code));
    this.detail = message ?? null;
  }
}

export function notFaked(): never {
  throw new Error("no command uses this, so the fake does not have it");
}
