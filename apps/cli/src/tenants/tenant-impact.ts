// What `moldau tenant create` and `moldau tenant assign` print before they change anything.
import { plural, printable, type Session } from "@moldau/admin-kit";
import type { TenantImpact } from "@moldau/extensions";

const LISTED_MAX = 20;

export async function noteImpact(session: Session, impact: TenantImpact | undefined): Promise<void> {
  if (impact === undefined) return;
  const { topics, clients, omitsClients } = impact;
  if (topics.length > 0) {
    const heading = `warning: the tenant takes over ${plural(topics.length, "existing topic")}, which its administrators can read and delete:`;
    await noteList(session, heading, topics);
  }
  if (clients.length > 0) {
    const heading = `warning: these clients fail until they omit the tenant's prefix from the names of topics, groups and transactional ids:`;
    const lines = clients.map(
      ({ principal, clientId, topics }) => `${clientId || "(no client id)"} of ${principal}: ${topics.join(", ")}`,
    );
    await noteList(session, heading, lines);
  }
  if (omitsClients)
    await warn(session, "warning: not all gateways have reported their clients, so further clients may be affected");
}

export async function noteLostPermissions(session: Session, principal: string, lost: readonly string[]): Promise<void> {
  if (lost.length === 0) return;
  const heading = `warning: outside the tenant, these permissions for all users no longer apply to ${printable(principal)}:`;
  await noteList(session, heading, lost);
}

async function noteList(session: Session, heading: string, items: readonly string[]): Promise<void> {
  await warn(session, heading);
  for (const item of items.slice(0, LISTED_MAX)) await warn(session, `  ${printable(item)}`);
  if (items.length > LISTED_MAX)
    await warn(session, `  and ${items.length - LISTED_MAX} more; --output json lists all`);
}

/** Unlike `session.note`, this also writes if standard error is not a terminal. */
function warn({ terminal }: Session, line: string): Promise<void> {
  return terminal.notes.write(`${line}\n`);
}
