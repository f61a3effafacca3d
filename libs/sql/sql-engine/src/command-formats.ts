// A server stops at a command whose format it does not know, also after a later command has undone it. A command in a new format
// therefore ends the rollback of all servers of the service.
import { type Command, SqlError } from "@moldau/sql";
import type { Session } from "./session";

/** Whether a server that would stop at this version is running, or may run again after a rollback. */
export async function keepsEarlierFormat(
  { hasOlderServers, allowsRollback }: Pick<Session, "hasOlderServers" | "allowsRollback">,
  version: Command["version"],
): Promise<boolean> {
  return Boolean((await hasOlderServers?.(version)) || (await allowsRollback?.(version)));
}

/** Release 0.6 stored its format before the cluster was finalized, and its scripts rely on that, so the default only warns. */
export async function checkFormatOf({ version }: Command, session: Session): Promise<void> {
  if (version > 2 && (await session.hasOlderServers?.(version)))
    throw new SqlError(
      "A server of an earlier release is running, and would stop at this statement. Upgrade all servers of the service first.",
    );
  if (!(await session.allowsRollback?.(version))) return;
  session.warn?.(
    "After this statement, the SQL servers cannot return to release 0.5, although the cluster is not finalized.",
  );
}
