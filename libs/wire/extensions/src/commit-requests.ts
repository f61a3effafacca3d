/**
 * The diagnostics channel on which the testkit asks the consumers in its process to commit what they have handled. A channel
 * is found by its name, so it also reaches a copy of the client in an application's bundle.
 */
export const COMMIT_REQUESTS_CHANNEL = "moldau:commit-requests";

/** A message on that channel. */
export interface CommitRequest {
  readonly groupId: string;
  /** The members' ids, which tell the group from one with the same name in another cluster. */
  readonly memberIds: readonly string[];
}
