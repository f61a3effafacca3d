import type { CallOptions } from "../object-store";
import type { S3Client } from "./s3-client";

/**
 * Writes with `If-Match` or `If-None-Match`. Some stores, such as Ceph's gateway, return an ETag in quotes but match it only
 * without them. Until a write has shown which form the store wants, a rejected one is repeated in the other form. That is
 * safe, because both forms name the same version.
 */
export class ConditionalWrites {
  private form: "unknown" | "as-received" | "unquoted" = "unknown";

  constructor(private readonly client: S3Client) {}

  async put(key: string, body: Uint8Array, { expected, signal }: CallOptions & { expected: string | null }) {
    const send = (headers: Record<string, string>) =>
      this.client.send({ method: "PUT", key, headers, body, expected: [412, "NoSuchKey"], signal });
    if (expected === null) return send({ "if-none-match": "*" });
    const unquoted = expected.replace(/^"(.*)"$/, "$1");
    if (this.form !== "unknown") return send({ "if-match": this.form === "unquoted" ? unquoted : expected });

    const first = await send({ "if-match": expected });
    if (!first.failure) this.form = "as-received";
    if (!first.failure || unquoted === expected) return first;
    const second = await send({ "if-match": unquoted });
    if (!second.failure) this.form = "unquoted";
    return { ...second, wasRetried: first.wasRetried || second.wasRetried };
  }
}
