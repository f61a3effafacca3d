// The folder of `moldau init` is also the folder of the cluster's CA, so `moldau cert` shows, renews and rotates its certificates.
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "@moldau/host";
import type { PlannedNode } from "./plan-nodes";

export const INVENTORY_FILE = "cluster.json";
/** The subfolder with the administrator's profile, and with the certificate for the admin ports. */
export const ADMIN_FOLDER = "admin";

/** What the command remembers about a cluster. */
export interface Inventory {
  readonly clusterId: string;
  /** The name under which the administrator's profile is saved for the user, if it is. */
  readonly profile?: string | undefined;
  /** The further names in the certificates of the gateways. */
  readonly names: readonly string[];
  /** All nodes that the command has created, also the removed ones. */
  readonly nodes: readonly PlannedNode[];
}

/** Returns undefined if the folder has no cluster. @throws UsageError */
export function readInventory(folder: string): Inventory | undefined {
  const path = join(folder, INVENTORY_FILE);
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path, "utf8");
  try {
    const inventory = JSON.parse(text) as Inventory;
    if (inventory.clusterId && Array.isArray(inventory.nodes) && Array.isArray(inventory.names)) return inventory;
  } catch {
    // A text that is not JSON gets the same error.
  }
  throw new UsageError(`${path} is not a file that moldau init has written; restore it, or choose another --dir`);
}

export function writeInventory(folder: string, inventory: Inventory): void {
  writePrivate(join(folder, INVENTORY_FILE), `${JSON.stringify(inventory, null, 2)}\n`);
}

/** Replaces a file atomically with one that only its owner may read. */
export function writePrivate(path: string, text: string): void {
  rmSync(`${path}.new`, { force: true });
  writeFileSync(`${path}.new`, text, { mode: 0o600, flush: true });
  renameSync(`${path}.new`, path);
}
