import type { GroupEvent } from "@moldau/groups";
import { type Logger, rateLimited } from "@moldau/telemetry";

/** Limit of members per log line; some groups have thousands. */
const MEMBERS_PER_LINE = 20;
/** Limit per kind of event, for all groups together, because reconnecting clients could fill the log. */
const LINES_PER_MINUTE = 100;

/** Logs changes of a group, for example which member caused a rebalance, why, and how long each member took. */
export function logGroupEvent(logger: Logger, event: GroupEvent): void {
  if (event.event === "offsets overdue") return;
  const log = rateLimited(logger, LINES_PER_MINUTE);
  const { event: what, groupId, ...facts } = event;
  const group = groupId;
  switch (event.event) {
    case "members joined": {
      const slowest = event.members.slice(-MEMBERS_PER_LINE).map(({ memberId, tookMs }) => ({ memberId, tookMs }));
      const { generation, protocol, leaderId, removed, members } = event;
      log.info({ group, generation, protocol, leaderId, memberCount: members.length, slowest, removed }, what);
      return;
    }
    case "rebalance completed": {
      const { generation, protocol, memberCount, reason, tookMs } = event;
      const slowest = event.members?.slice(-MEMBERS_PER_LINE).map(({ memberId, tookMs }) => ({ memberId, tookMs }));
      log.info({ group, generation, protocol, memberCount, reason, tookMs, slowest }, what);
      return;
    }
    case "outdated offset committed":
      return;
    case "offsets expired to make room":
      log.warn({ group, ...facts }, `${what} for new groups, although the group may have unread records`);
      return;
    case "group changed its protocol":
    case "offsets expired":
    case "static member replaced":
    case "member removed":
    case "rebalance started":
    case "group is empty":
      log.info({ group, ...facts }, what);
  }
}
