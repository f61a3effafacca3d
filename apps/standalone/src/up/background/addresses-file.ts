import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isMissing } from "@moldau/disk";

/** Where a running local cluster serves. `services` has the URLs of the HTTP services, by name. */
export interface Addresses {
  readonly bootstrap: string;
  readonly admin: string;
  readonly services: Readonly<Record<string, string | undefined>>;
}

const fileIn = (dataDir: string): string => join(dataDir, "run", "addresses.json");

export function writeAddresses(dataDir: string, addresses: Addresses): void {
  const draft = `${fileIn(dataDir)}.tmp`;
  writeFileSync(draft, `${JSON.stringify(addresses)}\n`);
  renameSync(draft, fileIn(dataDir));
}

export function removeAddresses(dataDir: string): void {
  rmSync(fileIn(dataDir), { force: true });
}

/** Returns undefined until the cluster has become ready. */
export function readAddresses(dataDir: string): Addresses | undefined {
  try {
    return JSON.parse(readFileSync(fileIn(dataDir), "utf8")) as Addresses;
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}
