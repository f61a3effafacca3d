import { CompressionTypes, KafkaJSNotImplemented, type Logger, type Untyped } from "../api";
import { reportNoEffect } from "../options";

function builtIn(): never {
  throw new KafkaJSNotImplemented("The codecs are built in, and cannot be called directly");
}

/** Accepts the plug-ins that kafkajs needs. They are not used, because all codecs are built in. */
export const CompressionCodecs: Record<Exclude<CompressionTypes, CompressionTypes.None>, () => Untyped> = {
  [CompressionTypes.GZIP]: builtIn,
  [CompressionTypes.Snappy]: builtIn,
  [CompressionTypes.LZ4]: builtIn,
  [CompressionTypes.ZSTD]: builtIn,
};

export function reportCodecPlugins(logger: Logger): void {
  if (Object.values(CompressionCodecs).every((codec) => codec === builtIn)) return;
  reportNoEffect(logger, "CompressionCodecs", "all codecs are built in; remove the plug-in");
}
