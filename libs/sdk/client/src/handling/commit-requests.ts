import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { COMMIT_REQUESTS_CHANNEL, type CommitRequest } from "@moldau/extensions";

/** Calls `commit` whenever a test in this process waits for the consumer's group. Returns a function that ends this. */
export function onCommitRequest(
  member: () => { groupId: string | undefined; memberId: string | undefined },
  commit: () => void,
): () => void {
  const listener = (message: unknown): void => {
    const request = message as CommitRequest;
    const { groupId, memberId } = member();
    // A consumer that assigns partitions itself has no member id.
    if (groupId === request.groupId && (memberId === undefined || request.memberIds.includes(memberId))) commit();
  };
  subscribe(COMMIT_REQUESTS_CHANNEL, listener);
  return () => void unsubscribe(COMMIT_REQUESTS_CHANNEL, listener);
}
