// Keeps a mirror from opening a topic that is closed at its source, by its ACLs or by having none. A cluster that denies by default needs no check, because a
// topic is closed there until its ACLs arrive.
import { messageOf, MirrorError } from "../mirror-error";
import type { Session } from "../session";
import { followAccess } from "./follow-acls";
import { closedAtSource, covers, deniesByDefault, listSourceAcls } from "./source-acls";

const NO_ACLS_REMEDY = "accept it with moldau mirror update --no-acls";

/**
 * Returns a check for the topics that a round is about to begin copying. It throws a MirrorError if every client could read the
 * copy, unless the administrator has accepted that with `--no-acls`.
 */
export async function protectionCheck(session: Session): Promise<(topic: string) => void> {
  const { local, source, mirror } = session;
  if (!mirror.options.copiesAcls || deniesByDefault(local)) return () => undefined;
  const rejecting = (cause: string) => () => {
    throw new MirrorError(`every client could read it here, because ${cause}`);
  };
  const atSource = await listSourceAcls(source).catch((error: unknown) => {
    if (!source.isReachable) throw error;
    return rejecting(
      `the source's ACLs are unknown (${messageOf(error).replace(/\.$/, "")}). Correct that, or ${NO_ACLS_REMEDY}`,
    );
  });
  if (typeof atSource === "function") return atSource;
  if (atSource === "no-authorizer") return () => undefined;
  if (!local.context.access.isOn)
    return rejecting(`only the source has an authorizer. Set authorizer.class.name, or ${NO_ACLS_REMEDY}`);
  const reject = rejecting(
    `allow.everyone.if.no.acl.found is true, and the source protects it, but no ACL for it is copied. Add an ACL for it, or ${NO_ACLS_REMEDY}`,
  );
  if (atSource !== "denied") await followAccess(session)();
  const isClosed = atSource === "denied" ? () => true : await closedAtSource(source, atSource);
  return (topic) => {
    if (isClosed(topic) && !covers(local.image.acls.values(), topic)) reject();
  };
}
