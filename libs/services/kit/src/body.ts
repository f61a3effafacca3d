import type { IncomingMessage } from "node:http";
import { finished } from "node:stream";
import { decodeText } from "@moldau/base";
import { HttpError } from "./http-error";

/**
 * Reads the whole body. Rejects with 413 as soon as the body is known to be too large, or with the error that `onBytes`
 * throws. The connection stays open for the error response.
 */
export function readBody(
  request: IncomingMessage,
  bytesMax: number,
  onBytes?: (bytes: number) => void,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const check = (bytes: number): void => {
      if (bytes > bytesMax) throw new HttpError(413, `the request is larger than ${bytesMax} bytes`);
    };
    check(Number(request.headers["content-length"] ?? 0));
    const chunks: Buffer[] = [];
    let total = 0;
    const take = (chunk: Buffer): void => {
      try {
        total += chunk.length;
        check(total);
        onBytes?.(chunk.length);
        chunks.push(chunk);
      } catch (error) {
        chunks.length = 0;
        request.off("data", take);
        reject(error as Error);
      }
    };
    request.on("data", take);
    finished(request, (error) => {
      if (error) reject(new HttpError(400, "the connection ended within the request"));
      else resolve(Buffer.concat(chunks));
    });
  });
}

/** Returns undefined for an empty body; throws 400 for one that is not JSON. */
export function parseJson(body: Buffer, parse: (text: string) => unknown = JSON.parse): unknown {
  try {
    const text = decodeText(body);
    return text.trim() === "" ? undefined : parse(text);
  } catch (error) {
    throw new HttpError(400, `the body is not JSON: ${(error as Error).message}`);
  }
}

export async function readJson(request: IncomingMessage, bytesMax: number): Promise<unknown> {
  return parseJson(await readBody(request, bytesMax));
}

/**
 * Bodies up to this size are always accepted, so that large requests cannot keep small ones out. The connection limit bounds
 * their memory.
 */
const SMALL_BODY_BYTES = 16 * 1024;

/** Limits the memory of the bodies of all requests in progress. */
export class BodyBudget {
  private heldBytes = 0;

  constructor(private readonly limits: { readonly bodyBytesMax: number; readonly heldBytesMax: number }) {}

  /** Reads the body, which counts until `use` has ended. Rejects with 413 or 429. */
  async withBody<Result>(request: IncomingMessage, use: (body: Buffer) => Result | Promise<Result>): Promise<Result> {
    let bytes = 0;
    const count = (length: number): void => {
      bytes += length;
      this.heldBytes += length;
      if (bytes <= SMALL_BODY_BYTES || this.heldBytes <= this.limits.heldBytesMax) return;
      throw new HttpError(429, "too many large requests are in progress; try again");
    };
    try {
      return await use(await readBody(request, this.limits.bodyBytesMax, count));
    } finally {
      this.heldBytes -= bytes;
    }
  }
}
