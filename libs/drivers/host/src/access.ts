import type { Clock } from "@moldau/base";
import type { Config } from "@moldau/config";
import type { MetadataImage } from "@moldau/metadata";
import { type Access, AclAccess, openAccess } from "@moldau/security";
import type { AuditLog, Logger } from "@moldau/telemetry";
import { DenialLog } from "./denial-log";

export interface AccessParts {
  readonly config: Pick<Config, "string" | "boolean">;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly telemetry: { readonly log: Logger };
  readonly audit?: AuditLog | undefined;
}

/** The access rights that the configuration asks for, by the ACLs in `image`. */
export function createAccess({ config, clock, telemetry, audit }: AccessParts, image: () => MetadataImage): Access {
  if (config.string("authorizer.class.name") === "") return openAccess;
  const denials = new DenialLog(telemetry.log, clock, audit);
  return new AclAccess({
    superUsers: superUsersOf(config.string("super.users")),
    opensUncovered: config.boolean("allow.everyone.if.no.acl.found"),
    image,
    onDenied: (denial) => denials.add(denial),
  });
}

function superUsersOf(text: string): ReadonlySet<string> {
  return new Set(
    text
      .split(";")
      .map((each) => each.trim())
      .filter((each) => each !== ""),
  );
}
