import type { OutgoingHttpHeaders } from "node:http";

/** An error response, sent as `{"error_code", "message"}` as in Confluent's services. */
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
