import { createRequire } from "node:module";

/** Loads the package of a codec. It has native code, which a bundle cannot contain, so it may be missing. */
export function loadNativeCodec<Codec>(packageName: string, inJavaScript: () => Codec): Codec {
  try {
    return createRequire(__filename)(packageName) as Codec;
  } catch (cause) {
    const why = (cause as Error).message.split("\n")[0];
    process.emitWarning(
      `The package ${packageName} cannot be loaded (${why}), so a slower codec in JavaScript takes its place. ` +
        `For the native one, run "npm install ${packageName}" on the system and in the folder where the program runs.`,
      "MoldauWarning",
    );
    return inJavaScript();
  }
}
