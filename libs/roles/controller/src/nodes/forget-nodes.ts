import { AbsentNodes, type NodeSessions } from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import { isEphemeral } from "@moldau/metadata";
import { repeatAligned } from "@moldau/timers";
import { type ControllerQueue, isTemporaryFailure } from "../metadata/controller-queue";
import type { MetadataLog } from "../metadata/metadata-log";
import type { Quorum } from "../quorum";

const CHECK_MS = 1_000;

interface Parts {
  metadata: Pick<MetadataLog, "image">;
  queue: Pick<ControllerQueue, "decide">;
  quorum: Pick<Quorum, "isActive">;
  sessions: NodeSessions;
}

/** The active controller unregisters the ephemeral nodes that have ended. */
export function forgetAbsentNodes(
  { clock, telemetry: { log } }: Pick<RoleContext, "clock" | "telemetry">,
  { metadata, queue, quorum, sessions }: Parts,
): { stop(): void } {
  let absent: AbsentNodes | undefined;
  async function check(): Promise<void> {
    const isDue =
      quorum.isActive && [...metadata.image.brokers.values()].some((node) => node.fenced && isEphemeral(node));
    if (!isDue) return (absent = undefined);
    try {
      const { reply } = await queue.decide((image) =>
        (absent ??= new AbsentNodes(sessions)).forget(image, clock.monotonicMs()),
      );
      for (const nodeId of reply) log.info({ nodeId }, "an ephemeral node has ended, and is unregistered");
    } catch (error) {
      if (!isTemporaryFailure(error)) log.error({ err: error }, "cannot unregister ephemeral nodes");
    }
  }
  return repeatAligned(CHECK_MS, () => void check());
}
