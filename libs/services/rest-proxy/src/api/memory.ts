import { HttpError } from "@moldau/services-kit";
import { Code } from "./errors";

/** One request's part of the memory. */
export interface Lease {
  /** Throws 429 if the proxy holds too much. */
  take(bytes: number): void;
  /** Gives back these bytes, or all. */
  release(bytes?: number): void;
}

/** Bounds the bytes of all request bodies together: they pile up when the cluster is slower than the callers. */
export class Memory {
  bytes = 0;

  constructor(private readonly bytesMax: number) {}

  lease(): Lease {
    let held = 0;
    const add = (bytes: number): void => {
      held += bytes;
      this.bytes += bytes;
    };
    return {
      take: (bytes) => {
        if (this.bytes + bytes <= this.bytesMax) return add(bytes);
        const message = "the proxy holds too many requests that wait for the cluster; try again";
        throw new HttpError(Code.TOO_MANY, message, { "retry-after": "1" });
      },
      release: (bytes = held) => add(-Math.min(bytes, held)),
    };
  }
}
