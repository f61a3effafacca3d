import { configuredAclPolicy, type RoleContext, withConfiguredSettings } from "@moldau/host";
import {
  type AclPolicy,
  aclPolicyRecord,
  isSameAclPolicy,
  nodesWithAuthorizer,
  storedAclPolicy,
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
 * Keeps the active controller's ACL policy, its authorizer settings, in the metadata, where the nodes without such settings
 * read it. The policy is removed only when every voter is running without an authorizer, so that one controller with an
 * incomplete configuration does not turn ACLs off. The policy of an import or a restore stays until a controller has an authorizer.
 */
export function publishAclPolicy(
  context: RoleContext<"controller">,
  { metadata, queue, quorum }: Parts,
): { stop(): void } {
  const { config, nodeId, peers, telemetry } = context;
  const own = configuredAclPolicy(config);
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

  async function publish(): Promise<void> {
    const others = wantedPolicy() === undefined ? quorum.describe().voters.filter(({ id }) => id !== nodeId) : [];
    for (const { id } of others) if (await mayHaveAuthorizer(id)) return;
    await queue.decide(() => ({ records: [aclPolicyRecord(wantedPolicy())], reply: undefined }));
    if (wantedPolicy() === undefined && nodesWithAuthorizer(metadata.image).length === 0)
      telemetry.log.warn("ACLs are turned off, because no controller has authorizer.class.name");
  }

  function check(): void {
    const { image } = metadata;
    if (isRunning || isStopped || !quorum.isActive || image.clusterId === "") return;
    const [wanted, stored] = [wantedPolicy(), storedAclPolicy(image)];
    if (isSameAclPolicy(wanted, stored) && wanted?.isInherited === stored?.isInherited) return;
    isRunning = true;
    void publish()
      .catch((error: unknown) => {
        if (!isTemporaryFailure(error)) telemetry.log.error({ err: error }, "cannot store the ACL policy");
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
