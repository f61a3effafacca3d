// Users and ACLs.
import { aclMistake, operationsOn, patternOf, principalOf, userMistake } from "@moldau/base";
import type { Acl, AclFilter, AclOperation, AclResourceType } from "@moldau/client";
import { HttpError, validateInput } from "@moldau/services-kit";
import { nullable, stringEnum, Type } from "@moldau/validation";
import { text } from "../input";
import { type Readers, sortedPageOf, type Writers } from "./page";
import { textsOf } from "./row-texts";

const userInput = Type.Object({
  user: text,
  mechanism: stringEnum(["SCRAM-SHA-512", "SCRAM-SHA-256"]),
  password: nullable(text),
  isNew: Type.Optional(Type.Boolean()),
});
const aclsInput = Type.Object({ principal: Type.Optional(text) });
/** Every field is required: in a filter, an absent field would match other ACLs too. */
const aclInput = Type.Object({
  principal: text,
  host: text,
  permission: stringEnum(["allow", "deny"]),
  operation: stringEnum([...new Set<AclOperation>([...Object.values(operationsOn).flat(), "all"])]),
  resourceType: stringEnum(Object.keys(operationsOn) as AclResourceType[]),
  patternType: stringEnum(["literal", "prefixed"]),
  resourceName: text,
});

export const accountReads: Readers<"users" | "acls"> = {
  async users(input, { admin }) {
    const rows = (await admin.describeUserScramCredentials()).flatMap(({ user, credentials }) =>
      credentials.map((each) => ({ user, ...each })),
    );
    return sortedPageOf(input, rows, textsOf.users);
  },

  async acls(input, { admin }) {
    const { principal } = validateInput(aclsInput, input);
    return sortedPageOf(input, await admin.describeAcls({ principal }), textsOf.acls);
  },
};

export const accountWrites: Writers<"user" | "add-acl" | "remove-acl"> = {
  async user(input, { admin }) {
    const { user, mechanism, password, isNew } = validateInput(userInput, input);
    if (password === null) {
      return throwFirst(await admin.alterUserScramCredentials([{ user, mechanism, delete: true }]));
    }
    const mistake = isNew && userMistake(user);
    if (mistake) throw new HttpError(400, mistake);
    const credentials = (await admin.describeUserScramCredentials([user]))[0]?.credentials ?? [];
    if (isNew && credentials.length > 0)
      throw new HttpError(
        409,
        `the user ${user} already exists; change the password in its row, or add a mechanism with moldau user passwd`,
      );
    if (!isNew && credentials.length === 0) throw new HttpError(404, `the user ${user} no longer exists`);
    // The old password must stop working with every mechanism. Kafka accepts one change of a user per request.
    for (const each of [...credentials.filter((each) => each.mechanism !== mechanism), { mechanism }]) {
      throwFirst(await admin.alterUserScramCredentials([{ user, password, ...each }]));
    }
  },

  async "add-acl"(input, { admin }) {
    const typed = aclOf(input);
    const pattern = patternOf(typed.resourceName);
    const acl = {
      ...typed,
      principal: principalOf(typed.principal),
      ...(pattern.patternType === "prefixed" && pattern),
    };
    const mistake = aclMistake(acl);
    if (mistake) throw new HttpError(400, mistake);
    // Unlike the command, the console always talks to Moldau, whose authorizer knows no other type of principal.
    if (!acl.principal.startsWith("User:"))
      throw new HttpError(
        400,
        `the principal "${acl.principal}" matches no client, because all principals begin with User:`,
      );
    throwFirst(await admin.createAcls([acl]));
  },

  async "remove-acl"(input, { admin }) {
    throwFirst((await admin.deleteAcls([aclOf(input)])).flatMap((result) => [result, ...result.matches]));
  },
};

function aclOf(input: unknown): Acl & AclFilter {
  const { principal, host, permission, operation, resourceType, patternType, resourceName } = validateInput(
    aclInput,
    input,
  );
  return { principal, host, permission, operation, resourceType, patternType, resourceName };
}

function throwFirst(results: readonly { error: Error | null }[]): void {
  for (const { error } of results) if (error !== null) throw error;
}
