import { aclsOfMirror, mirrorsOfAcl } from "@moldau/metadata";
import { planAcls } from "@moldau/mirror";
import type { Session, Task } from "../session";
import { readSourceAcls } from "./source-acls";

/** Each change is one entry of the metadata log. */
const ACLS_PER_CHANGE = 500;

/** Copies the source's ACLs, and deletes the copies of those that the source has deleted. */
export function followAcls(session: Session): Task {
  const { name, local, source } = session;
  return async () => {
    // This verifies the cluster id, so that the ACLs of another cluster at the same address are never copied.
    await source.refresh([]);
    const { wanted, notes } = await readSourceAcls(local, source, session.mirror);
    if (wanted === undefined) return notes;
    const { image } = local;
    const acls = [...image.acls.values()].map((acl) => ({ mirrors: mirrorsOfAcl(image, acl.id), ...acl }));
    const plan = planAcls({ name, wanted, local: acls, copied: aclsOfMirror(image, name) });
    while (plan.added.length + plan.removed.length > 0) {
      const added = plan.added.splice(0, ACLS_PER_CHANGE);
      const removed = plan.removed.splice(0, ACLS_PER_CHANGE - added.length);
      await local.change(name, { kind: "acls", added, removed });
    }
    return notes;
  };
}
