/**
 * AddRaftVoter, versions 0–1: makes a controller that follows the metadata log a voter. The response waits for the commit, unless the
 * client does not want that (version 1). Errors: DUPLICATE_VOTER if the id is a voter already; REQUEST_TIMED_OUT if the controller does not
 * have the whole log yet, or during another change; UNSUPPORTED_VERSION for static voters; INCONSISTENT_CLUSTER_ID for another cluster.
 * KIPs: 853.
 */
import { nameOfQuorumListener } from "@moldau/host";
import { readAddRaftVoterRequest, writeAddRaftVoterResponse } from "@moldau/protocol";
import { QUORUM_LISTENER } from "../quorum";
import { voterApi } from "./voter-api";

export const addRaftVoter = voterApi({
  read: readAddRaftVoterRequest,
  write: writeAddRaftVoterResponse,
  change: (request, { voterChanges, config }) =>
    voterChanges.add({
      id: request.voterId,
      directoryId: request.voterDirectoryId,
      endpoints: request.listeners.map((listener) =>
        listener.name.toUpperCase() === nameOfQuorumListener(config)
          ? { ...listener, name: QUORUM_LISTENER }
          : listener,
      ),
      ackWhenCommitted: request.ackWhenCommitted,
      timeoutMs: request.timeoutMs,
    }),
});
