// This instance's membership in its group. Tasks continue during a rebalance, but nothing is committed until it has ended.
import { type Admin, type GroupMember, joinGroup } from "@moldau/client";
import type { RuntimeSettings } from "../settings";
import { outlastOutage, type TaskContext } from "../tasks/task-context";
import { fenceDeparted } from "./fence-departed";
import {
  type Assignment,
  computeAssignments,
  type MemberData,
  PROTOCOL_NAME,
  readAssignment,
  readMemberData,
  writeMemberData,
} from "./group-protocol";

/** A Java instance does not leave its group when it stops. Its session lasts 45 s by default. */
const JAVA_MEMBER_WAIT_MS = 60_000;

export interface GroupListener {
  memberData(): MemberData;
  sessionTimeoutMs(): number;
  /** The member joins when this resolves. If `isLost` is true, other members may already run its tasks. */
  beforeJoin(isLost: boolean): Promise<void>;
  onAssigned(assignment: Assignment): void;
  warn: TaskContext["warn"];
}

export function joinStreamsGroup(
  settings: RuntimeSettings,
  { admin, signal }: { admin: Admin; signal: AbortSignal },
  listener: GroupListener,
): GroupMember {
  const { groupId, heartbeatIntervalMs } = settings;
  let members: ReadonlySet<string> = new Set();
  let fencing = Promise.resolve();
  const fence = (): Promise<void> =>
    outlastOutage(() => fenceDeparted(admin, groupId, members), signal, listener.warn).catch((error: Error) => {
      if (signal.aborted) return;
      listener.warn("RETRY", `Transactions of departed instances stay open until they time out: ${error.message}`);
    });
  return joinGroup(settings.client, {
    groupId,
    type: "consumer",
    name: PROTOCOL_NAME,
    get sessionTimeoutMs() {
      return listener.sessionTimeoutMs();
    },
    heartbeatIntervalMs,
    otherProtocolWaitMs: JAVA_MEMBER_WAIT_MS,
    metadata: () => writeMemberData(listener.memberData()),
    assign: (joined) => {
      const states = joined.map(({ memberId, metadata }) => ({ ...readMemberData(metadata), memberId }));
      members = new Set(states.map(({ transactionalId }) => transactionalId));
      fencing = fencing.then(fence);
      return computeAssignments(groupId, states, settings);
    },
    onAssigned: (bytes) => listener.onAssigned(readAssignment(bytes)),
    onRevoked: ({ isLost }) => listener.beforeJoin(isLost),
    onError: (error) => listener.warn("RETRY", `${error.message}. Joining the group again.`),
  });
}
