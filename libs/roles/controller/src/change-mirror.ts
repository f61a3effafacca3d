import { KafkaError } from "@moldau/base";
import type { ChangeMirrorReply, ChangeMirrorRequest } from "@moldau/contracts";
import { changeMirror, policiesForMirror } from "@moldau/control";
import type { MirrorChange } from "@moldau/metadata";
import { PolicyCheck } from "@moldau/policies";
import type { Logger } from "@moldau/telemetry";
import type { ControllerContext } from "./handle/controller-api";
import { logPolicyWarnings } from "./handle/topic-policies";
import { isTemporaryFailure } from "./metadata/controller-queue";
import type { Quorum } from "./quorum";

/** These changes are stored like all others, but occur too often for a line in the process's log. See `MirrorChange`. */
const ROUTINE: ReadonlySet<MirrorChange["kind"]> = new Set([
  "notes",
  "groups",
  "complete-at",
  "own-topic",
  "ask-standbys",
]);

/** Handles the changes of mirrors. Gateways have authorized and validated them. */
export function mirrorChanges(
  { queue, settings, random, newUuid, clock, policyRules }: ControllerContext,
  quorum: Pick<Quorum, "isActive" | "leaderId">,
  log: Pick<Logger, "info" | "warn">,
): (request: ChangeMirrorRequest) => Promise<ChangeMirrorReply> {
  const notActive = () => {
    return { errorCode: KafkaError.NOT_CONTROLLER, errorMessage: "", leaderId: quorum.leaderId, metadataOffset: -1 };
  };
  return async ({ name, change: text }) => {
    if (!quorum.isActive) return notActive();
    const change = JSON.parse(text) as MirrorChange;
    try {
      let policies: PolicyCheck | undefined;
      const { reply, offset, image } = await queue.decide((image) => {
        policies = new PolicyCheck(image, policyRules, policiesForMirror(image, name));
        const context = { image, settings, random, newUuid, policies, compileNamePattern: policyRules.compile };
        return changeMirror({ ...context, nowMs: clock.nowMs() }, name, change);
      });
      const hasWritten = offset !== undefined;
      if (hasWritten) logPolicyWarnings({ log }, [...policies!.warnings.values()].flat(), { mirror: name });
      // Only the kind is logged, because a change may have credentials.
      if (hasWritten && !ROUTINE.has(change.kind)) log.info({ mirror: name, change: change.kind }, "mirror changed");
      const { errorCode, errorMessage } = reply;
      const metadataOffset = offset ?? image.offset;
      return {
        errorCode,
        errorMessage: errorMessage ?? "",
        leaderId: quorum.leaderId,
        metadataOffset,
        // A gateway of release 0.7 rejects most changes unless the controller reports this revision.
        revision: 2,
      };
    } catch (error) {
      if (isTemporaryFailure(error)) return notActive();
      throw error;
    }
  };
}
