import { isDeepStrictEqual } from "node:util";
import { sharedSettingsOf } from "@moldau/config";
import { configuredAclPolicy, type RoleContext, withConfiguredSettings } from "@moldau/host";
import {
  type AclPolicy,
  aclPolicyRecord,
  isSameAclPolicy,
  nodesWithAuthorizer,
  storedAclPolicy,
  storedDocuments,
} from "@moldau/metadata";
import { noContext } from "@moldau/rpc";
import { type ControllerQueue, isTemporaryFailure } from "./metadata/controller-queue";
import type { MetadataLog } from "./metadata/metadata-log";
import type { Quorum } from "./quorum";

const RETRY_MS = 1_000;

interface Parts {
  metadata: Pick<MetadataLog, "image" | "onChange">;
  queue: Pick<ControllerQueue, "decide">;
  quorum: Pick<Quorum, "isActive" | "onLeadership" | "describe">;
}

/**
 * Keeps the active controller's ACL policy and its settings for the other roles in the metadata, where the nodes without such
 * settings read them. The policy is removed only when every voter is running without an authorizer, so that one controller with an
 * incomplete configuration does not turn ACLs off. The policy of an import or a restore stays until a controller has an authorizer.
 */
export function publishSettings(
  context: RoleContext<"controller">,
  { metadata, queue, quorum }: Parts,
): { stop(): void } {
  const { config, nodeId, peers, telemetry } = context;
  const own = configuredAclPolicy(config);
  const shared = sharedSettingsOf(config.given());
  const { byKey } = storedDocuments.sharedSettings;
  const hasSettings = () => isDeepStrictEqual(shared, byKey.read(metadata.image));
  let isRunning = false;
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;

  async function mayHaveAuthorizer(id: number): Promise<boolean> {
    try {
      const { given } = await peers.node(id).describe({}, { ...noContext, deadlineMs: RETRY_MS });
      return given.some(({ key, value }) => key === "authorizer.class.name" && value !== "");
    } catch {
      return true;
    }
  }

  function wantedPolicy(): AclPolicy | undefined {
    const stored = storedAclPolicy(metadata.image);
    return own ?? (stored?.isInherited && withConfiguredSettings(stored, config));
  }

  function hasPolicy(): boolean {
    const [wanted, stored] = [wantedPolicy(), storedAclPolicy(metadata.image)];
    return isSameAclPolicy(wanted, stored) && wanted?.isInherited === stored?.isInherited;
  }

  /** Stores the policy first, so that a node which waits for the settings never starts without it. */
  async function publish(): Promise<void> {
    if (!hasPolicy()) await publishPolicy();
    if (!hasSettings()) await queue.decide((image) => ({ records: byKey.records(image, shared), reply: undefined }));
  }

  async function publishPolicy(): Promise<void> {
    const others = wantedPolicy() === undefined ? quorum.describe().voters.filter(({ id }) => id !== nodeId) : [];
    for (const { id } of others) if (await mayHaveAuthorizer(id)) return;
    await queue.decide(() => ({ records: [aclPolicyRecord(wantedPolicy())], reply: undefined }));
    if (wantedPolicy() === undefined && nodesWithAuthorizer(metadata.image).length === 0)
      telemetry.log.warn("ACLs are turned off, because no controller has authorizer.class.name");
  }

  function check(): void {
    const { image } = metadata;
    if (isRunning || isStopped || !quorum.isActive || image.clusterId === "") return;
    if (hasPolicy() && hasSettings()) return;
    isRunning = true;
    void publish()
      .catch((error: unknown) => {
        if (!isTemporaryFailure(error))
          telemetry.log.error({ err: error }, "cannot store the settings for the other nodes");
      })
      .finally(() => {
        isRunning = false;
        clearTimeout(timer);
        if (!isStopped) timer = setTimeout(check, RETRY_MS).unref();
      });
  }

  metadata.onChange(check);
  quorum.onLeadership(check);
  return {
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
