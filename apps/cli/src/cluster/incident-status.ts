import type { Session } from "@moldau/admin-kit";
import { formerDefaultSetting } from "@moldau/base";
import type { Health } from "@moldau/inspect";

/** Explains an exit status that release 0.4 did not have: the cluster's only problems are incidents. */
export async function noteIncidentStatus(session: Session, { checks }: Pick<Health, "checks">): Promise<void> {
  const failed = checks.filter(({ status }) => status === "degraded" || status === "unhealthy");
  if (failed.length !== 1 || failed[0]!.name !== "incidents") return;
  await session.note(
    `open incidents cause exit status 1; with ${formerDefaultSetting("incidentStatus", session.terminal.env)}, they are only warnings`,
  );
}
