import { KafkaError } from "@moldau/base";
import type { ChangeTenantReply, ChangeTenantRequest } from "@moldau/contracts";
import { changeTenant } from "@moldau/control";
import type { OfferChange, TenantChange } from "@moldau/extensions";
import type { ControllerContext } from "./handle/controller-api";
import { isTemporaryFailure } from "./metadata/controller-queue";
import type { Quorum } from "./quorum";

/** Handles the changes of tenants. The calling gateway has authorized them, and has checked their types. */
export function tenantChanges(
  { queue }: ControllerContext,
  quorum: Pick<Quorum, "isActive" | "leaderId">,
): (request: ChangeTenantRequest) => Promise<ChangeTenantReply> {
  const notActive = () => {
    return { errorCode: KafkaError.NOT_CONTROLLER, errorMessage: "", leaderId: quorum.leaderId, metadataOffset: -1 };
  };
  return async ({ change, validateOnly }) => {
    if (!quorum.isActive) return notActive();
    try {
      const { reply, offset, image } = await queue.decide((image) => {
        const decision = changeTenant(image, JSON.parse(change) as TenantChange | OfferChange);
        return validateOnly ? { records: [], reply: decision.reply } : decision;
      });
      const { errorCode, errorMessage } = reply;
      const metadataOffset = offset ?? image.offset;
      return { errorCode, errorMessage: errorMessage ?? "", leaderId: quorum.leaderId, metadataOffset };
    } catch (error) {
      if (isTemporaryFailure(error)) return notActive();
      throw error;
    }
  };
}
