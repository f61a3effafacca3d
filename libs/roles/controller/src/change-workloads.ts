import { KafkaError } from "@moldau/base";
import type { WorkloadChange } from "@moldau/extensions";
import type { ChangeWorkloadsReply, ChangeWorkloadsRequest } from "@moldau/contracts";
import { changeWorkloads } from "@moldau/control";
import type { ControllerContext } from "./handle/controller-api";
import { isTemporaryFailure } from "./metadata/controller-queue";
import type { Quorum } from "./quorum";

/** Handles the changes of workload records. The calling node has authorized and validated them. */
export function workloadChanges(
  { queue, clock }: ControllerContext,
  quorum: Pick<Quorum, "isActive" | "leaderId">,
): (request: ChangeWorkloadsRequest) => Promise<ChangeWorkloadsReply> {
  const notActive = () => {
    return { errorCode: KafkaError.NOT_CONTROLLER, errorMessage: "", leaderId: quorum.leaderId, metadataOffset: -1 };
  };
  return async ({ principal, changes }) => {
    if (!quorum.isActive) return notActive();
    const parsed = JSON.parse(changes) as WorkloadChange[];
    try {
      const { reply, offset, image } = await queue.decide((image) =>
        changeWorkloads(image, parsed, { principal, nowMs: clock.nowMs() }),
      );
      const { errorCode, errorMessage } = reply;
      const metadataOffset = offset ?? image.offset;
      return { errorCode, errorMessage: errorMessage ?? "", leaderId: quorum.leaderId, metadataOffset };
    } catch (error) {
      if (isTemporaryFailure(error)) return notActive();
      throw error;
    }
  };
}
