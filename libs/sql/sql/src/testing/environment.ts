import { createHash, randomUUID } from "node:crypto";
import type { Environment } from "../functions";

export const environment: Environment = {
  now: Date.now,
  random: Math.random,
  uuid: randomUUID,
  digest: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  toBytes: (text, encoding) => Buffer.from(text, encoding),
  toText: (bytes, encoding) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(encoding),
};
