import * as lz4 from "lz4-napi";
import * as snappy from "snappy";
import { KafkaError } from "@moldau/base";
import { compress, decompress } from "./compression";

jest.mock("node:module", () => ({
  createRequire: () => (name: string) => {
    throw new Error(`Cannot find module '${name}'\nRequire stack:`);
  },
}));

it.each([
  ["snappy", 2, snappy.compressSync],
  ["lz4-napi", 3, lz4.compressFrameSync],
] as const)("without %s, the error names the remedy and does not blame the data", (name, codec, write) => {
  const bytes = Buffer.from("tea".repeat(100));
  const missing = expect.objectContaining({
    code: KafkaError.UNSUPPORTED_COMPRESSION_TYPE,
    message: expect.stringContaining(`(Cannot find module '${name}'); run "npm install ${name}"`),
  });
  expect(() => compress(codec, bytes)).toThrow(missing);
  expect(() => decompress(codec, write(bytes), bytes.length)).toThrow(missing);
});
