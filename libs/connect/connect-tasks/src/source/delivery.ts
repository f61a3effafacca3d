import type { Properties } from "@moldau/connect";
import { isConnectionKey } from "../keys/client-keys";
import type { RuntimeConfig } from "../keys/runtime-keys";

const PRODUCER = "producer.override.";

/**
 * Whether a source writes in transactions. `isGroupDefault` tells whether its worker group does so without the worker's key.
 * A connector with credentials or a cluster of its own must then ask for it, because its user needs further permissions.
 */
export function deliversExactlyOnce(
  properties: Properties,
  { config, isGroupDefault }: { config: RuntimeConfig; isGroupDefault: boolean },
): boolean {
  const support = config["exactly.once.source.support"];
  if (support !== undefined) return support === "enabled";
  const hasOwnConnection = Object.keys(properties).some(
    (key) => key.startsWith(PRODUCER) && isConnectionKey(key.slice(PRODUCER.length)),
  );
  return (
    isGroupDefault && (!hasOwnConnection || properties["exactly.once.support"]?.trim().toLowerCase() === "required")
  );
}
