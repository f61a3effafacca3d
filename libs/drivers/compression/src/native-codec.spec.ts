import * as fc from "fast-check";
import * as lz4 from "lz4-napi";
import * as snappy from "snappy";
import { compress, decompress } from "./compression";
import { CompressionError } from "./compression-error";
import { snappyCompressBlock } from "./snappy";

jest.mock("node:module", () => ({
  createRequire: () => (name: string) => {
    throw new Error(`Cannot find module '${name}'\nRequire stack:`);
  },
}));

const words = fc.array(fc.constantFrom("tea", "coffee", "\0", "x".repeat(700), "0123456789abcdefghij"), {
  size: "max",
  maxLength: 1000,
});
const data = fc.oneof(
  words.map((list) => Buffer.from(list.join(""))),
  fc.uint8Array().map((bytes) => Buffer.from(bytes)),
);

it.each([
  ["snappy", 2, snappy.compressSync, (bytes: Buffer) => snappy.uncompressSync(snappyCompressBlock(bytes))],
  ["lz4-napi", 3, lz4.compressFrameSync, (bytes: Buffer) => lz4.decompressFrameSync(Buffer.from(compress(3, bytes)))],
] as const)(
  "without %s, the codec warns once and exchanges data with that package",
  async (name, codec, write, read) => {
    const warn = jest.spyOn(process, "emitWarning").mockReturnValue().mockClear();
    const exchanges = (bytes: Buffer) =>
      bytes.equals(decompress(codec, write(bytes), bytes.length)) && bytes.equals(read(bytes) as Buffer);
    await fc.assert(fc.property(data, exchanges), { numRuns: 30 });
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`npm install ${name}`), "MoldauWarning"]]);
  },
);

it("rejects an LZ4 match that begins before the output", () => {
  const frame = Buffer.from("04224d18604082" + "05000000" + "1061020000" + "00000000", "hex");
  // The codec warns only at its first use, which the other test observes.
  jest.isolateModules(() => {
    const isolated = jest.requireActual<{ decompress: typeof decompress }>("./compression");
    expect(() => isolated.decompress(3, frame, 100)).toThrow(expect.objectContaining({ name: CompressionError.name }));
  });
});
