import { createGroupHolder, type GroupHolder } from "@moldau/client";
import type { NodeSettings } from "../options";

const SESSION_TIMEOUT_MS = 60_000;

/**
 * The leader keeps a member in the group of each query, so that the cluster rejects the deletion of the group and changes
 * of its offsets. Such a group accepts the commits of other servers only in transactions, which at-least-once does not
 * always use, so there is no member with that guarantee.
 */
export function holderOfQueryGroups({ client, runtime, log }: NodeSettings): GroupHolder {
  const reported = new Set<string>();
  const holder = createGroupHolder(client, {
    groupInstanceId: "moldau-sql",
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    onError(groupId, { message }) {
      if (!reported.has(groupId)) log("warn", `the offsets of ${groupId} are not protected yet: ${message}`);
      reported.add(groupId);
    },
  });
  if (runtime?.processingGuarantee !== "at_least_once") return holder;
  return { hold: () => undefined, release: (groupId) => holder.release(groupId), close: () => holder.close() };
}
