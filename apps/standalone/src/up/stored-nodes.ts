import { readdirSync } from "node:fs";
import { join } from "node:path";
import { clusterIdIn } from "@moldau/host";

const FIRST_CONTROLLER_ID = 201;

/** How many brokers and controllers an earlier `moldau up` has left in a data directory. */
export function storedNodeCounts(dataDir: string): { brokers: number; controllers: number } {
  const names = namesIn(dataDir);
  const brokerIds = names
    .filter((name) => /^broker-\d\d?$/.test(name) && clusterIdIn(join(dataDir, name)) !== undefined)
    .map((name) => Number(name.slice("broker-".length)));
  const controllers = [5, 3, 1].find((count) => names.includes(`controller-${FIRST_CONTROLLER_ID + count - 1}`));
  return { brokers: Math.max(0, ...brokerIds), controllers: controllers ?? 0 };
}

function namesIn(dataDir: string): string[] {
  try {
    return readdirSync(dataDir);
  } catch {
    // A directory that cannot be used is reported when it is locked.
    return [];
  }
}
