// Configurations, quotas and tenants.
import type { Admin, TenantDescription } from "@moldau/client";
import { unknownBrokerKey } from "@moldau/config";
import { type ConfigResource, parseQuota, printQuota, type QuotaRow } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { TENANT_LIMIT_OPTIONS } from "@moldau/tenants";
import { nullable, nullish, stringEnum, Type } from "@moldau/validation";
import { hasCode, KafkaError, quotaMistake } from "@moldau/base";
import { offerStatesOf, ownedTopicText, TENANT_LIMITS, type TenantLimits } from "@moldau/extensions";
import { text } from "../input";
import { configKeyOf, plainValue, settableKeys } from "./config-keys";
import { filterOf, pageOf, type Readers, sortedPageOf, type Writers } from "./page";
import { textsOf } from "./row-texts";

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
const tenantsInput = Type.Object({ tenant: Type.Optional(text) });
const configInput = Type.Object({ key: text, value: nullable(text) });
const quotaInput = Type.Object({
  entity: Type.Object({ user: nullish(text), clientId: nullish(text), ip: nullish(text) }),
  key: text,
  value: nullable(text),
  isNew: Type.Optional(Type.Boolean()),
});

export const settingReads: Readers<"configs" | "config-keys" | "quotas" | "tenants" | "offers"> = {
  async configs(input, { admin }) {
    const resource = resourceOf(input);
    const own = resource.name === "" ? "all brokers" : resource.type;
    const rows = (await admin.describeConfigs(resource)).map((entry) => ({
      ...configKeyOf(resource.type, entry.name),
      value: entry.value,
      source: sources[entry.source] ?? "unknown",
      isOwn: sources[entry.source] === own,
      isReadOnly: entry.readOnly,
      isUnknown: resource.type === "broker" && unknownBrokerKey(entry.name) !== undefined,
      isSecret: entry.sensitive,
      documentation: entry.documentation ?? "",
    }));
    const rankOf = ({ isOwn, source }: (typeof rows)[number]) => {
      if (isOwn) return 0;
      return source === "default" ? 2 : 1;
    };
    // Descriptions mention other keys, so the keys that match the filter come first.
    const wanted = filterOf(input);
    const distanceOf = ({ key }: (typeof rows)[number]) => Number(key !== wanted) + Number(!key.includes(wanted));
    rows.sort((a, b) => distanceOf(a) - distanceOf(b) || rankOf(a) - rankOf(b) || (a.key < b.key ? -1 : 1));
    return pageOf(input, rows, textsOf.configs);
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
    return sortedPageOf<QuotaRow>(input, [...rows, ...tenantRatesOf(tenants)], textsOf.quotas);
  },

  async tenants(input, { admin }) {
    const { tenant: only } = validateInput(tenantsInput, input);
    const rows = (await tenantsOf(admin))
      .filter(({ name, isDeleted }) => !isDeleted && name === (only ?? name))
      .flatMap(({ name: tenant, limits, usage }) =>
        TENANT_LIMITS.map((limit) => ({
          tenant,
          limit,
          option: TENANT_LIMIT_OPTIONS[limit],
          used: (usage as TenantLimits | undefined)?.[limit] ?? null,
          max: limits[limit] ?? null,
        })),
      );
    return pageOf(input, rows, textsOf.tenants);
  },

  async offers(input, { admin }) {
    const rows = offerStatesOf(await tenantsOf(admin)).map((offer) => {
      return { topic: ownedTopicText(offer), reader: offer.reader, alias: offer.name ?? null, state: offer.state };
    });
    return pageOf(input, rows, textsOf.offers);
  },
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

export const settingWrites: Writers<"config" | "quota"> = {
  config(input, { admin }) {
    const { key, value } = validateInput(configInput, input);
    const resource = resourceOf(input);
    const mistake = resource.type === "broker" && value !== null && unknownBrokerKey(key);
    if (mistake) throw new HttpError(400, mistake);
    return admin.alterConfigs(resource, { [key]: value === null ? null : plainValue(resource.type, { key, value }) });
  },

  async quota(input, { admin }) {
    const { entity: named, key, value: typed, isNew } = validateInput(quotaInput, input);
    const entity: QuotaRow["entity"] = {};
    for (const part of ["user", "clientId", "ip"] as const) if (named[part] !== undefined) entity[part] = named[part];
    if (Object.keys(entity).length === 0) throw new HttpError(400, "a quota needs a user, a client id or an address");
    const limit = typed === null ? { value: null } : parseQuota({ key, typed });
    if ("problem" in limit) throw new HttpError(400, limit.problem);
    if (isNew) {
      const mistake = quotaMistake(entity);
      if (mistake) throw new HttpError(400, mistake);
      const value = (await admin.describeClientQuotas(entity, { strict: true }))[0]?.quotas[key];
      if (value !== undefined)
        throw new HttpError(
          409,
          `this quota already exists, with the limit ${printQuota({ key, value })}; edit it in its row`,
        );
    }
    await admin.alterClientQuotas(entity, { [key]: limit.value });
  },
};

function resourceOf(input: unknown): ConfigResource {
  const { type, name } = validateInput(resourceInput, input);
  return { type, name: name ?? "" };
}
