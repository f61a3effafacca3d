import { CliError, printable, type Session, usageError } from "@moldau/admin-kit";
import type { MirrorRequest, MirrorStatus } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { confirms } from "../by-pattern";

/** Sends a request, and returns its mirror. */
export async function requestMirror(admin: Admin, request: MirrorRequest & { name: string }): Promise<MirrorStatus> {
  const [mirror] = (await admin.mirror(request)).mirrors;
  if (mirror === undefined) throw new CliError(`mirror ${request.name} does not exist; see moldau mirror list`);
  return mirror;
}

export function describeMirror(admin: Admin, name: string, includesPartitions = false): Promise<MirrorStatus> {
  return requestMirror(admin, { action: "describe", name, includesPartitions });
}

/** Works like `Session.withAdmin`. The cluster's errors may quote the source, so their control characters are escaped. */
export async function withMirrorAdmin<T>(session: Session, run: (admin: Admin) => Promise<T>): Promise<T> {
  try {
    return await session.withAdmin(run);
  } catch (error) {
    if (error instanceof Error) error.message = printable(error.message);
    throw error;
  }
}

/** Throws unless `--yes` or the user confirms a change that cannot be undone. */
export async function confirm(session: Session, { yes }: { yes?: boolean }, question: string): Promise<void> {
  if (yes) return;
  if (!session.terminal.input.isTerminal)
    throw usageError("nothing was changed; without a terminal, confirm with --yes");
  if (!(await confirms(session, `${question} [y/N] `))) throw new CliError("nothing was changed");
}
