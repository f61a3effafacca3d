// Configurations, quotas, tenants, users and ACLs.
import type { Acl, AclFilter, Admin, TenantDescription } from "@moldau/client";
import { aclOperations, aclResourceTypes, type ConfigResource, type QuotaRow } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { nullable, nullish, numeric, stringEnum, Type } from "@moldau/validation";
import { hasCode, KafkaError } from "@moldau/base";
import {
  offerStatesOf,
  ownedTopicText,
  TENANT_LIMIT_OPTIONS,
  TENANT_LIMITS,
  type TenantLimits,
} from "@moldau/extensions";
import { text } from "../input";
import { configKeyOf, plainValue, settableKeys } from "./config-keys";
import { pageOf, type Readers, sortedPageOf, type Writers } from "./page";

/** The names of the sources, by `DescribeConfigsResponse.ConfigSource`. */
const sources: Readonly<Record<number, string>> = {
  1: "topic",
  2: "broker",
  3: "all brokers",
  4: "at start",
  5: "default",
  8: "group",
};

/** The limits of a tenant that throttle as quotas do, with the keys of those quotas. */
const TENANT_RATES = [
  ["produceRate", "producer_byte_rate"],
  ["consumeRate", "consumer_byte_rate"],
  ["requestPercentage", "request_percentage"],
  ["mutationRate", "controller_mutation_rate"],
] as const;

const resourceInput = Type.Object({ type: stringEnum(["topic", "broker", "group"]), name: nullish(text) });
const configInput = Type.Object({ key: text, value: nullable(text) });
const quotaInput = Type.Object({
  entity: Type.Object({ user: nullish(text), clientId: nullish(text), ip: nullish(text) }),
  key: text,
  value: nullable(numeric),
});
const userInput = Type.Object({
  user: text,
  mechanism: stringEnum(["SCRAM-SHA-512", "SCRAM-SHA-256"]),
  password: nullable(text),
});
/** Every field is required: in a filter, an absent field would match other ACLs too. */
const aclInput = Type.Object({
  principal: text,
  host: text,
  permission: stringEnum(["allow", "deny"]),
  operation: stringEnum(aclOperations),
  resourceType: stringEnum(aclResourceTypes),
  patternType: stringEnum(["literal", "prefixed"]),
  resourceName: text,
});

export const settingReads: Readers<"configs" | "config-keys" | "quotas" | "tenants" | "offers" | "users" | "acls"> = {
  async configs(input, { admin }) {
    const resource = resourceOf(input);
    const own = resource.name === "" ? "all brokers" : resource.type;
    const rows = (await admin.describeConfigs(resource)).map((entry) => ({
      ...configKeyOf(resource.type, entry.name),
      value: entry.value,
      source: sources[entry.source] ?? "unknown",
      isOwn: sources[entry.source] === own,
      isReadOnly: entry.readOnly,
      isSecret: entry.sensitive,
      documentation: entry.documentation ?? "",
    }));
    const rankOf = ({ isOwn, source }: (typeof rows)[number]) => {
      if (isOwn) return 0;
      return source === "default" ? 2 : 1;
    };
    return pageOf(
      input,
      rows.sort((a, b) => rankOf(a) - rankOf(b) || (a.key < b.key ? -1 : 1)),
      ({ key }) => key,
    );
  },

  "config-keys": (input) => Promise.resolve(settableKeys(resourceOf(input).type)),

  async quotas(input, { admin }) {
    const rows = (await admin.describeClientQuotas({})).flatMap(({ entity, quotas }) =>
      Object.entries(quotas).map(([key, value]) => ({ entity, key, value })),
    );
    // Describing quotas and describing tenants need different permissions.
    const tenants = await tenantsOf(admin).catch((error: unknown) => {
      if (hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) return [];
      throw error;
    });
    return sortedPageOf<QuotaRow>(input, [...rows, ...tenantRatesOf(tenants)], ({ tenant, entity, key }) =>
      [tenant, entity.user, entity.clientId, entity.ip, key].join(" "),
    );
  },

  async tenants(input, { admin }) {
    const rows = (await tenantsOf(admin))
      .filter(({ isDeleted }) => !isDeleted)
      .flatMap(({ name: tenant, limits, usage }) =>
        TENANT_LIMITS.map((limit) => ({
          tenant,
          limit,
          option: TENANT_LIMIT_OPTIONS[limit],
          used: (usage as TenantLimits | undefined)?.[limit] ?? null,
          max: limits[limit] ?? null,
        })),
      );
    return pageOf(input, rows, ({ tenant, option }) => `${tenant} ${option}`);
  },

  async offers(input, { admin }) {
    const rows = offerStatesOf(await tenantsOf(admin)).map((offer) => {
      return { topic: ownedTopicText(offer), reader: offer.reader, alias: offer.name ?? null, state: offer.state };
    });
    return pageOf(input, rows, ({ topic, reader, alias }) => `${topic} ${reader} ${alias ?? ""}`);
  },

  async users(input, { admin }) {
    const rows = (await admin.describeUserScramCredentials()).flatMap(({ user, credentials }) =>
      credentials.map((each) => ({ user, ...each })),
    );
    return sortedPageOf(input, rows, ({ user, mechanism }) => `${user} ${mechanism}`);
  },

  acls: async (input, { admin }) =>
    sortedPageOf(input, await admin.describeAcls(), (acl) =>
      [acl.principal, acl.resourceType, acl.resourceName, acl.operation, acl.permission, acl.host].join(" "),
    ),
};

function tenantsOf(admin: Pick<Admin, "listTenants">): Promise<TenantDescription[]> {
  return admin.listTenants().catch((error: unknown) => {
    if (hasCode(error, KafkaError.UNSUPPORTED_VERSION)) return [];
    throw error;
  });
}

function tenantRatesOf(tenants: readonly TenantDescription[]): QuotaRow[] {
  return tenants
    .filter(({ isDeleted }) => !isDeleted)
    .flatMap(({ name: tenant, limits }) =>
      TENANT_RATES.flatMap(([limit, key]) => {
        const value = limits[limit];
        return value === undefined ? [] : { tenant, entity: {}, key, value };
      }),
    );
}

export const settingWrites: Writers<"config" | "quota" | "user" | "add-acl" | "remove-acl"> = {
  config(input, { admin }) {
    const { key, value } = validateInput(configInput, input);
    const resource = resourceOf(input);
    return admin.alterConfigs(resource, { [key]: value === null ? null : plainValue(resource.type, { key, value }) });
  },

  quota(input, { admin }) {
    const { entity: named, key, value } = validateInput(quotaInput, input);
    const entity: QuotaRow["entity"] = {};
    for (const part of ["user", "clientId", "ip"] as const) if (named[part] !== undefined) entity[part] = named[part];
    if (Object.keys(entity).length === 0) throw new HttpError(400, "a quota needs a user, a client id or an address");
    return admin.alterClientQuotas(entity, { [key]: value });
  },

  async user(input, { admin }) {
    const { user, mechanism, password } = validateInput(userInput, input);
    if (password === null) {
      return throwFirst(await admin.alterUserScramCredentials([{ user, mechanism, delete: true }]));
    }
    // The old password must stop working with every mechanism. Kafka accepts one change of a user per request.
    const [account] = await admin.describeUserScramCredentials([user]);
    const others = (account?.credentials ?? []).filter((each) => each.mechanism !== mechanism);
    for (const each of [...others, { mechanism }]) {
      throwFirst(await admin.alterUserScramCredentials([{ user, password, ...each }]));
    }
  },

  "add-acl": async (input, { admin }) => throwFirst(await admin.createAcls([aclOf(input)])),

  async "remove-acl"(input, { admin }) {
    throwFirst((await admin.deleteAcls([aclOf(input)])).flatMap((result) => [result, ...result.matches]));
  },
};

function resourceOf(input: unknown): ConfigResource {
  const { type, name } = validateInput(resourceInput, input);
  return { type, name: name ?? "" };
}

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
