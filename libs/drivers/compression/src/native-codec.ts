import { createRequire } from "node:module";
import { KafkaError } from "@moldau/base";
import { CompressionError } from "./compression-error";

/** Loads the package of a codec. It has native code, which a bundle cannot contain, so it may be missing. */
export function loadNativeCodec<Codec>(packageName: string): Codec {
  try {
    return createRequire(__filename)(packageName) as Codec;
  } catch (cause) {
    const why = (cause as Error).message.split("\n")[0];
    throw new CompressionError(
      `the codec's package ${packageName} cannot be loaded (${why}); ` +
        `run "npm install ${packageName}" on the system and in the folder where the program runs`,
      KafkaError.UNSUPPORTED_COMPRESSION_TYPE,
      { cause },
    );
  }
}
