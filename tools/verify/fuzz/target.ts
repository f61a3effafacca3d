import type { FrameRandom } from "./random";

/** Counts memory while a frame is being read, so that the count also exists for refused frames. `Reader` implements it. */
export interface Meter {
  /** Estimated. */
  readonly memoryBytes: number;
}

/** A decoder and a generator of frames for it. */
export interface Target {
  readonly name: string;
  /** Generates a frame; with `damage` above 0, one in `damage` lengths, counts and tags is wrong. */
  make(random: FrameRandom, damage: number): Buffer;
  /** Decodes the whole frame, and adds the meters of the memory that this takes to `meters`. */
  read(frame: Buffer, meters: Meter[]): void;
  /** Whether this is the error with which the decoder refuses malformed data. */
  refuses(error: unknown): boolean;
}
