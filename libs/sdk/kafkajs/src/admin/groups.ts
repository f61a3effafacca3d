import { type ConsumerGroupState, type GroupAdmin, type GroupDescription, KafkaJSDeleteGroupsError } from "../api";
import { ensure, ensureArray, isString } from "../arguments";
import type { Session } from "../session";
import { rejectedOf } from "./requests";

export function groupAdmin(session: Session): GroupAdmin {
  return {
    async listGroups() {
      const groups = await session.use(({ admin }) => admin.listGroups());
      return { groups: groups.map(({ groupId, protocolType }) => ({ groupId, protocolType })) };
    },

    describeGroups: async (groupIds) => ({
      groups: await Promise.all(groupIds.map((id) => describeGroup(session, id))),
    }),

    async deleteGroups(groupIds) {
      ensureArray(groupIds, "groupIds array");
      for (const id of groupIds) ensure(isString(id), `Invalid groupId name: ${JSON.stringify(id)}`);
      const rejected = await session.use(({ admin }) => rejectedOf(session, groupIds, (id) => admin.deleteGroup(id)));
      if (rejected.length === 0) return groupIds.map((groupId) => ({ groupId, errorCode: 0 }));
      const groups = rejected.map(({ item, error }) => ({ groupId: item, errorCode: error.code, error }));
      throw new KafkaJSDeleteGroupsError("Error in DeleteGroups", groups);
    },
  };
}

export async function describeGroup(
  session: Session,
  groupId: string,
): Promise<GroupDescription & { errorCode: number }> {
  const { state, protocolType, protocol, members } = await session.use((parts) => parts.describeClassicGroup(groupId));
  return {
    errorCode: 0,
    groupId,
    state: state as ConsumerGroupState,
    protocolType,
    protocol,
    members: members.map(({ memberId, clientId, clientHost, memberMetadata, memberAssignment }) => ({
      memberId,
      clientId,
      clientHost,
      memberMetadata: Buffer.from(memberMetadata),
      memberAssignment: Buffer.from(memberAssignment),
    })),
  };
}
