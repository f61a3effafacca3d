/** Without a limit, ten groups of three consumers that fetch 4 MB at a time doubled a broker's memory, without a gain in speed. */
export const RESPONSE_BYTES_MAX = 12 * 1024 * 1024;
/** Each response may have at least this much, whatever is left. */
export const RESPONSE_BYTES_LEAST = 64 * 1024;
/** One response may take a quarter of what is left, so that the next ones get something too. */
const RESPONSES_SHARING = 4;

/**
 * Counts the bytes of responses that have not been sent yet. Consumers choose how much they fetch at once (50 MB by default) and how fast
 * they read it. The more their responses hold together, the shorter the next ones are.
 */
export class ResponseMemory {
  #lentBytes = 0;

  /** The default is the least limit that allows the largest response. */
  constructor(private readonly limitBytes = RESPONSES_SHARING * RESPONSE_BYTES_MAX) {}

  get lentBytes(): number {
    return this.#lentBytes;
  }

  /** The most that the next response may hold. Unit: bytes. */
  share(): number {
    const partBytes = Math.floor((this.limitBytes - this.#lentBytes) / RESPONSES_SHARING);
    return Math.max(RESPONSE_BYTES_LEAST, Math.min(RESPONSE_BYTES_MAX, partBytes));
  }

  /** Counts the bytes until the first call of the returned function. */
  hold(sizeBytes: number): () => void {
    this.#lentBytes += sizeBytes;
    return () => {
      this.#lentBytes -= sizeBytes;
      sizeBytes = 0;
    };
  }

  /** Counts a read until the caller gives it back. Callers that keep the bytes, and ranges of files, are not counted. */
  lend(
    call: { lend?: ((giveBack: () => void) => void) | undefined },
    { sizeBytes, release, inFile }: { sizeBytes: number; release: () => void; inFile?: object | undefined },
  ): void {
    if (call.lend === undefined || sizeBytes === 0) return;
    if (inFile === undefined) call.lend(this.hold(sizeBytes));
    call.lend(release);
  }
}
