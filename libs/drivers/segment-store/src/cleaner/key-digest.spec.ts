import { createHash } from "node:crypto";
import { digestInto } from "./key-digest";

function digestOf(key: Uint8Array, margin = 0): Buffer {
  const digest = new Int32Array(4);
  digestInto(digest, 0, Buffer.concat([Buffer.alloc(margin, 1), key, Buffer.alloc(margin, 2)]), margin, key.length);
  return Buffer.from(digest.buffer);
}

it("depends on the length and on each byte of a key, in all four words, and on nothing around it", () => {
  const keys: Uint8Array[] = [];
  for (let length = 0; length <= 50; length++) {
    keys.push(new Uint8Array(length));
    for (let at = 0; at < length; at++) keys.push(...[1, 0x80].map((byte) => new Uint8Array(length).with(at, byte)));
  }
  const digests = keys.map((key) => digestOf(key));
  expect(keys.every((key, i) => digestOf(key, 5).equals(digests[i]!))).toBe(true);
  for (const half of [0, 8])
    expect(new Set(digests.map((digest) => digest.readBigInt64LE(half))).size).toBe(keys.length);
});

it("tells keys apart whose MD5 digests are equal", () => {
  // Source: Marc Stevens, 2024.
  const keys = ["A", "E"].map((letter) =>
    Buffer.from(`TEXTCOLLBYfGiJUETHQ4h${letter}cKSMd5zYpgqf1YRDhkmxHkhPWptrkoyz28wnI9V0aHeAuaKnak`),
  );
  expect(new Set(keys.map((key) => createHash("md5").update(key).digest("hex"))).size).toBe(1);
  expect(digestOf(keys[0]!)).not.toEqual(digestOf(keys[1]!));
});
