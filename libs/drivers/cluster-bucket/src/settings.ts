import type { NodeId } from "@moldau/base";
import type { Config } from "@moldau/config";

export const RESTORE_KEY = "moldau.remote.storage.restore";
export const BROKERS_KEY = "moldau.remote.storage.restore.brokers";
export const FORCE_KEY = "moldau.remote.storage.restore.force";
export const OVERLAY_KEY = "moldau.remote.storage.overlay.url";
export const ACCEPT_EMPTY_KEY = "moldau.remote.storage.accept.empty";
export const ACCEPT_OLDER_KEY = "moldau.remote.storage.accept.older.metadata";
export const ENCRYPTION_KEY = "moldau.remote.storage.encryption.key";

export interface BucketSettings {
  readonly encryptionKey: string | undefined;
  /** Whether an empty bucket may replace the one that the cluster has used. */
  readonly acceptsEmpty: boolean;
  /** Whether the cluster continues although the bucket has newer metadata. */
  readonly acceptsOlder: boolean;
  /** Whether a new cluster begins with the contents of the bucket. */
  readonly restores: boolean;
  readonly skipsCredentials: boolean;
  /** The brokers of a restored cluster. Empty: the same as in the former cluster. */
  readonly brokers: readonly NodeId[];
  readonly hasAuthorizer: boolean;
  /** The value of `allow.everyone.if.no.acl.found`. */
  readonly opensUncovered: boolean;
  /** Whether a restore skips the check for a running owner. */
  readonly isForced: boolean;
  /** Whether the store is a copy-on-write view of the bucket. */
  readonly hasOverlay: boolean;
  readonly taskIntervalMs: number;
  /** What the topics of a restored cluster inherit, as far as this node's configuration shows. */
  readonly topicDefaults: ReadonlyMap<string, string>;
}

export function bucketSettingsOf(
  config: Pick<Config, "string" | "boolean" | "list" | "number" | "topicDefaults">,
): BucketSettings {
  const restore = config.string(RESTORE_KEY);
  return {
    encryptionKey: config.string(ENCRYPTION_KEY).trim() || undefined,
    acceptsEmpty: config.boolean(ACCEPT_EMPTY_KEY),
    acceptsOlder: config.boolean(ACCEPT_OLDER_KEY),
    restores: restore !== "false",
    skipsCredentials: restore === "without-credentials",
    brokers: config.list(BROKERS_KEY).map(Number),
    hasAuthorizer: config.string("authorizer.class.name") !== "",
    opensUncovered: config.boolean("allow.everyone.if.no.acl.found"),
    topicDefaults: config.topicDefaults(),
    isForced: config.boolean(FORCE_KEY),
    hasOverlay: config.string(OVERLAY_KEY) !== "",
    taskIntervalMs: config.number("remote.log.manager.task.interval.ms"),
  };
}
