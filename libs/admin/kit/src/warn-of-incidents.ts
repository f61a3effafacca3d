import { affectedTopicWarning } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import type { Session } from "./session";

/** Warns of incidents, for the commands that read topics. */
export async function warnOfIncidents(
  session: Pick<Session, "terminal">,
  admin: Admin,
  topics: readonly string[],
): Promise<void> {
  const described = await admin.describeWorkloads({ withIncidents: true });
  for (const topic of described?.affectedTopics ?? [])
    if (topics.includes(topic)) await session.terminal.notes.write(`warning: ${affectedTopicWarning(topic)}\n`);
}
