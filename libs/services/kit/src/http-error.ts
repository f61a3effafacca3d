import type { OutgoingHttpHeaders } from "node:http";

/** A refusal, answered as `{"error_code", "message"}` like those of Confluent's services. */
export class HttpError extends Error {
  override readonly name = "HttpError";
  readonly status: number;

  /** `code` is an HTTP status, or a longer number that begins with one: 40401. */
  constructor(
    readonly code: number,
    message: string,
    readonly headers: OutgoingHttpHeaders = {},
  ) {
    super(message);
    this.status = Number(String(code).slice(0, 3));
  }
}
