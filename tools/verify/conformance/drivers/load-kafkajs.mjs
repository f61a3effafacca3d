import { createRequire } from "node:module";

/** Loads kafkajs from the folder in which the clients are installed, with all codecs. */
export function loadKafkajs(home) {
  const require = createRequire(`${home}/node_modules/`);
  const kafkajs = require("kafkajs");
  const { CompressionTypes, CompressionCodecs } = kafkajs;
  const lz4 = require("lz4-napi");
  CompressionCodecs[CompressionTypes.Snappy] = require("kafkajs-snappy");
  CompressionCodecs[CompressionTypes.LZ4] = () => ({
    compress: async (encoder) => lz4.compressFrame(encoder.buffer),
    decompress: async (buffer) => lz4.decompressFrame(buffer),
  });
  const zstd = require("@bokuweb/zstd-wasm");
  const zstdReady = zstd.init();
  CompressionCodecs[CompressionTypes.ZSTD] = () => ({
    compress: async (encoder) => {
      await zstdReady;
      return Buffer.from(zstd.compress(encoder.buffer));
    },
    decompress: async (buffer) => {
      await zstdReady;
      return Buffer.from(zstd.decompress(buffer));
    },
  });
  return kafkajs;
}
