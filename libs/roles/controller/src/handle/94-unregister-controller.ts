/**
 * UnregisterController, version 0. Kafka keeps a registration for each controller, which outlives its membership in the
 * quorum. Here the voters are the only record of controllers, so the request succeeds for any node that is not a voter.
 */
import { KafkaError } from "@moldau/base";
import {
  type Draft,
  readUnregisterControllerRequest,
  type UnregisterControllerRequest,
  type UnregisterControllerResponse,
  writeUnregisterControllerResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { controllerApi } from "./controller-api";

export const unregisterController = controllerApi<UnregisterControllerRequest, UnregisterControllerResponse>({
  read: readUnregisterControllerRequest,
  write: writeUnregisterControllerResponse,
  needs: AclOperation.ALTER,
  answer({ controllerId }, { quorum }) {
    const response: Draft<UnregisterControllerResponse> = quorum.describe().voters.some(({ id }) => id === controllerId)
      ? {
          errorCode: KafkaError.INVALID_REQUEST,
          errorMessage: `Controller ${controllerId} is a voter; remove it from the quorum first.`,
        }
      : { errorCode: KafkaError.NONE, errorMessage: null };
    return Promise.resolve({ response, offset: undefined });
  },
  refuse: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
});
