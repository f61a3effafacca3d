import type { Admin, AdminConfig, AdminEvents } from "../api";
import { readOptions } from "../options";
import { type KafkaContext, Session } from "../session";
import { aclAdmin } from "./acls";
import { configAdmin } from "./configs";
import { groupAdmin } from "./groups";
import { offsetAdmin } from "./offsets";
import { reassignmentAdmin } from "./reassignments";
import { topicAdmin } from "./topics";

export function createAdmin(context: KafkaContext, config: AdminConfig | undefined): Admin {
  const session = new Session("Admin", context, readOptions("admin", config, context.logger).retry);
  return {
    ...session.facade<AdminEvents>(),
    ...topicAdmin(session),
    ...offsetAdmin(session),
    ...groupAdmin(session),
    ...configAdmin(session),
    ...aclAdmin(session),
    ...reassignmentAdmin(session),
  };
}
