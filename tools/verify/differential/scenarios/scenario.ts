import type { Stage } from "../stage";

/** A group of requests. Each scenario creates its own topics and groups, so that a failure does not affect others. */
export interface Scenario {
  readonly name: string;
  run(stage: Stage): Promise<void>;
}

export const scenario = (name: string, run: (stage: Stage) => Promise<void>): Scenario => ({ name, run });

/** An id that no topic has. */
export const strangeId = "c3RyYW5nZXIgdG9waWMgaQ";
export const zeroId = "AAAAAAAAAAAAAAAAAAAAAA";
/** A producer id that no broker has assigned. */
export const strangeProducer = 987_654;
/** Values of 64-bit fields that a JavaScript number cannot hold. */
export const extremeLongs = [2n ** 63n - 1n, 1_798_416_000_000_000_001n, -(2n ** 63n)];

export const utf8 = (text: string) => new TextEncoder().encode(text);
