import { KafkaError } from "@moldau/base";
import { compress, decompress } from "./compression";

jest.mock("node:module", () => ({
  createRequire: () => (name: string) => {
    throw new Error(`Cannot find module '${name}'\nRequire stack:`);
  },
}));

it.each([
  ["snappy", 2, Uint8Array.of(1, 0, 97)],
  ["lz4-napi", 3, Buffer.from("04224d18604082010000806100000000", "hex")],
])("without %s, writing and reading say how to install it, and do not call the data corrupt", (name, codec, bytes) => {
  const error = expect.objectContaining({
    code: KafkaError.UNSUPPORTED_COMPRESSION_TYPE,
    message: expect.stringContaining(`npm install ${name}`) as string,
  }) as Error;
  expect(() => compress(codec, Uint8Array.of(97))).toThrow(error);
  expect(() => decompress(codec, bytes, 100)).toThrow(error);
});
