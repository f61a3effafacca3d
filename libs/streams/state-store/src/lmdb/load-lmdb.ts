import { createRequire } from "node:module";
import type * as Lmdb from "lmdb" with { "resolution-mode": "require" };
import { messageOf, StateStoreError } from "../state-store-error";

export type LmdbModule = typeof Lmdb;
export type Table = Lmdb.Database<Buffer, string>;
export type Environment = Lmdb.RootDatabase<Buffer, string>;

/** Loads the native module on first use. */
export function loadLmdb(load: (name: string) => unknown = createRequire(__filename)): LmdbModule {
  try {
    // verify-file.ts reads LMDB's structures, whose sizes depend on the processor.
    if (process.arch !== "x64" && process.arch !== "arm64") throw new Error("only x64 and arm64 are supported");
    return load("lmdb") as LmdbModule;
  } catch (cause) {
    throw new StateStoreError(
      "UNAVAILABLE",
      `State on disk needs the package lmdb with its binary for ${process.platform}-${process.arch}, which cannot be loaded (${messageOf(cause).split("\n")[0]}). ` +
        'Reinstall on this platform without --omit=optional, or set storage to "memory".',
      { cause },
    );
  }
}
