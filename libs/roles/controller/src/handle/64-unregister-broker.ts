/**
 * UnregisterBroker, version 0: removes a node from the cluster permanently (KIP-631). Unlike Kafka, it needs the caller's consent
 * if the node has the only complete replica of a partition.
 */
import { unregisterNodeInSteps } from "@moldau/control";
import { readUnregisterBrokerRequest, receiveCall, writeUnregisterBrokerResponse } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { controllerApi } from "./controller-api";

export const unregisterBroker = controllerApi({
  read: readUnregisterBrokerRequest,
  write: writeUnregisterBrokerResponse,
  needs: AclOperation.ALTER,
  async answer({ brokerId, unknownTags }, { queue, settings }) {
    const acceptDataLoss = receiveCall("acceptDataLoss", unknownTags)?.request;
    const { reply, offset } = await queue.decide((image) =>
      unregisterNodeInSteps(image, settings, brokerId, { acceptDataLoss }),
    );
    return { response: reply, offset };
  },
  refuse: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
});
