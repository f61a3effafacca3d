import { createRequire } from "node:module";
import { KafkaError } from "@moldau/base";
import { CompressionError } from "./compression-error";

/** Loads the package of a codec. It has native code, so it cannot be part of a bundle. Throws CompressionError. */
export function loadNativeCodec(codec: string, packageName: string): unknown {
  try {
    return createRequire(__filename)(packageName);
  } catch (cause) {
    const why = (cause as Error).message.split("\n")[0];
    throw new CompressionError(
      `${codec}: the package ${packageName} cannot be loaded (${why}). It has native code, which a bundle cannot ` +
        `contain: run "npm install ${packageName}" on the system and in the folder where the program runs. ` +
        "gzip and zstd need no package.",
      KafkaError.UNSUPPORTED_COMPRESSION_TYPE,
      { cause },
    );
  }
}
