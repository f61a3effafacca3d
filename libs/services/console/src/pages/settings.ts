// Configurations, quotas, users and ACLs.
import type { Acl, AclFilter } from "@moldau/client";
import { aclOperations, aclResourceTypes, type AclRow, type ConfigResource, type QuotaRow } from "@moldau/console-api";
import { HttpError } from "@moldau/services-kit";
import type { Given } from "../given";
import { pageOf, type Readers, sortedPageOf, type Writers } from "./page";

/** By `DescribeConfigsResponse.ConfigSource`. */
const sources: Readonly<Record<number, string>> = {
  1: "topic",
  2: "broker",
  3: "all brokers",
  4: "at start",
  5: "default",
  8: "group",
};

export const settingReads: Readers<"configs" | "quotas" | "users" | "acls"> = {
  async configs(given, { admin }) {
    const resource = resourceOf(given);
    const own = resource.name === "" ? "all brokers" : resource.type;
    const rows = (await admin.describeConfigs(resource)).map((entry) => ({
      key: entry.name,
      value: entry.value,
      source: sources[entry.source] ?? "unknown",
      isOwn: sources[entry.source] === own,
      isReadOnly: entry.readOnly,
      isSecret: entry.sensitive,
      documentation: entry.documentation ?? "",
    }));
    const rankOf = ({ isOwn, source }: (typeof rows)[number]) => (isOwn ? 0 : source === "default" ? 2 : 1);
    return pageOf(
      given,
      rows.sort((a, b) => rankOf(a) - rankOf(b) || (a.key < b.key ? -1 : 1)),
      ({ key }) => key,
    );
  },

  async quotas(given, { admin }) {
    const rows = (await admin.describeClientQuotas({})).flatMap(({ entity, quotas }) =>
      Object.entries(quotas).map(([key, value]) => ({ entity, key, value })),
    );
    return sortedPageOf(given, rows, ({ entity, key }) => [entity.user, entity.clientId, entity.ip, key].join(" "));
  },

  async users(given, { admin }) {
    const rows = (await admin.describeUserScramCredentials()).flatMap(({ user, credentials }) =>
      credentials.map((each) => ({ user, ...each })),
    );
    return sortedPageOf(given, rows, ({ user, mechanism }) => `${user} ${mechanism}`);
  },

  acls: async (given, { admin }) =>
    sortedPageOf(given, await admin.describeAcls(), (acl) =>
      [acl.principal, acl.resourceType, acl.resourceName, acl.operation, acl.permission, acl.host].join(" "),
    ),
};

export const settingWrites: Writers<"config" | "quota" | "user" | "add-acl" | "remove-acl"> = {
  config: (given, { admin }) =>
    admin.alterConfigs(resourceOf(given), { [given.text("key")]: given.isNull("value") ? null : given.text("value") }),

  quota(given, { admin }) {
    const named = given.object("entity");
    const entity: QuotaRow["entity"] = {};
    for (const part of ["user", "clientId", "ip"] as const)
      if (named.has(part)) entity[part] = named.isNull(part) ? null : named.text(part);
    if (Object.keys(entity).length === 0) throw new HttpError(400, "a quota needs a user, a client id or an address");
    return admin.alterClientQuotas(entity, {
      [given.text("key")]: given.isNull("value") ? null : given.number("value"),
    });
  },

  async user(given, { admin }) {
    const user = given.text("user");
    const mechanism = given.oneOf("mechanism", ["SCRAM-SHA-512", "SCRAM-SHA-256"]);
    if (given.isNull("password")) {
      return throwFirst(await admin.alterUserScramCredentials([{ user, mechanism, delete: true }]));
    }
    // The old password must stop working with every mechanism. Kafka accepts one change of a user per request.
    const password = given.text("password");
    const [account] = await admin.describeUserScramCredentials([user]);
    const others = (account?.credentials ?? []).filter((each) => each.mechanism !== mechanism);
    for (const each of [...others, { mechanism }]) {
      throwFirst(await admin.alterUserScramCredentials([{ user, password, ...each }]));
    }
  },

  "add-acl": async (given, { admin }) => throwFirst(await admin.createAcls([aclOf(given)])),

  async "remove-acl"(given, { admin }) {
    throwFirst((await admin.deleteAcls([aclOf(given)])).flatMap((result) => [result, ...result.matches]));
  },
};

function resourceOf(given: Pick<Given<ConfigResource>, "oneOf" | "text">): ConfigResource {
  return { type: given.oneOf("type", ["topic", "broker", "group"]), name: given.text("name", "") };
}

/** Every field is required: as a filter, one that is absent would match other ACLs too. */
function aclOf(given: Given<AclRow>): Acl & AclFilter {
  return {
    principal: given.text("principal"),
    host: given.text("host"),
    permission: given.oneOf("permission", ["allow", "deny"]),
    operation: given.oneOf("operation", aclOperations),
    resourceType: given.oneOf("resourceType", aclResourceTypes),
    patternType: given.oneOf("patternType", ["literal", "prefixed"]),
    resourceName: given.text("resourceName"),
  };
}

function throwFirst(results: readonly { error: Error | null }[]): void {
  for (const { error } of results) if (error !== null) throw error;
}
