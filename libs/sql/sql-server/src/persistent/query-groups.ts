import { createGroupHolder, type GroupHolder, KafkaClientError } from "@moldau/client";
import type { CommandStore } from "../commands/command-store";
import type { NodeSettings } from "../options";

const SESSION_TIMEOUT_MS = 60_000;

/**
 * The leader keeps a member in the group of each query, so that the cluster rejects the deletion of the group and changes
 * of its offsets. Such a group accepts the commits of other servers only in transactions. With at-least-once, there is
 * therefore no member unless the servers may use them.
 */
export function holderOfQueryGroups(settings: NodeSettings, store: CommandStore): GroupHolder {
  const { client, runtime, log } = settings;
  const reported = new Set<string>();
  const holder = createGroupHolder(client, {
    groupInstanceId: "moldau-sql",
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    onError(groupId, { message }) {
      if (!reported.has(groupId)) log("warn", `the offsets of ${groupId} are not protected yet: ${message}`);
      reported.add(groupId);
    },
  });
  return runtime?.processingGuarantee === "at_least_once"
    ? holdingIf(transactionCheck(settings, store), holder)
    : holder;
}

/** The result tells whether the servers can commit in transactions, and rejects while that is unknown. */
function transactionCheck({ prefix, log }: NodeSettings, store: CommandStore): () => Promise<boolean> {
  let isPermitted: boolean | undefined;
  let hasWarned = false;
  const onRejected = (error: Error): false => {
    if (!hasWarned) log("warn", `the offsets of queries are not protected without transactions: ${error.message}`);
    hasWarned = true;
    if (error instanceof KafkaClientError && !error.retriable) return false;
    throw error;
  };
  return async () => {
    return (isPermitted ??= await store.admin.fenceProducer(`${prefix}tasks-check`).then(() => true, onRejected));
  };
}

/** Checks the condition once for all calls of `hold` that arrive together. The caller repeats them. */
function holdingIf(mayHold: () => Promise<boolean>, holder: GroupHolder): GroupHolder {
  const requested = new Map<string, readonly string[]>();
  let checking: Promise<unknown> | undefined;
  const check = async (): Promise<void> => {
    if (!(await mayHold())) return;
    for (const [groupId, topics] of requested) holder.hold(groupId, topics);
    requested.clear();
  };
  return {
    hold(groupId, topics) {
      requested.set(groupId, topics);
      checking ??= check()
        .catch(() => undefined)
        .finally(() => (checking = undefined));
    },
    release(groupId) {
      requested.delete(groupId);
      return holder.release(groupId);
    },
    close: () => holder.close(),
  };
}
