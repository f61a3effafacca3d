import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeFile } from "@moldau/base";

export type Versions = Record<string, unknown>;

/** The fields of a package.json that these commands use. */
export interface Manifest {
  name?: string;
  version?: string;
  /** The release that has packed the replacement for kafkajs. */
  moldau?: string;
  license?: string;
  engines?: Versions;
  packageManager?: string;
  workspaces?: unknown;
  dependencies?: Versions;
  devDependencies?: Versions;
  optionalDependencies?: Versions;
  peerDependencies?: Versions;
  overrides?: Versions;
  resolutions?: Versions;
  pnpm?: { overrides?: Versions };
}

/** Returns undefined if the folder has no package.json. */
export function readManifest(folder: string): Manifest | undefined {
  const file = join(folder, "package.json");
  if (!existsSync(file)) return undefined;
  try {
    return JSON.parse(decodeFile(readFileSync(file))) as Manifest;
  } catch (cause) {
    throw new Error(`${file} cannot be read: ${(cause as Error).message}`, { cause });
  }
}
