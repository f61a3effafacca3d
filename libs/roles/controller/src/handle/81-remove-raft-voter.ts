/**
 * RemoveRaftVoter, version 0: removes a voter, possibly the active controller itself. While it runs, it continues as an observer.
 * The response waits for the commit. Errors: VOTER_NOT_FOUND, INVALID_REQUEST for the last voter, and those of AddRaftVoter.
 * KIPs: 853.
 */
import { readRemoveRaftVoterRequest, writeRemoveRaftVoterResponse } from "@moldau/protocol";
import { voterApi } from "./voter-api";

/** The request has no timeout of its own. */
const TIMEOUT_MS = 10_000;

export const removeRaftVoter = voterApi({
  read: readRemoveRaftVoterRequest,
  write: writeRemoveRaftVoterResponse,
  change: (request, { voterChanges }) =>
    voterChanges.remove({ id: request.voterId, directoryId: request.voterDirectoryId }, TIMEOUT_MS),
});
