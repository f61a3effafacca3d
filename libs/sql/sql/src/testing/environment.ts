import { createHash, randomUUID } from "node:crypto";
import { SeededRandom } from "@moldau/base";
import type { Environment } from "../functions";

const random = new SeededRandom(1);
const startMs = Date.now();

export const environment: Environment = {
  // The clock stands still, so that a slow machine does not exceed the time limit of a row.
  now: () => startMs,
  random: () => random.next(),
  uuid: randomUUID,
  digest: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  toBytes: (text, encoding) => Buffer.from(text, encoding),
  toText: (bytes, encoding) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(encoding),
};
