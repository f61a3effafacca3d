// The drivers of `moldau apply` for tenants, their members, and topic policies. A driver reads one type of resource from the
// cluster, checks a planned change without making it, and writes it.
//
// A tenant owns the topics, groups and users whose names begin with its prefix. A member is a principal that is assigned to a
// tenant explicitly. A policy limits the names and settings of topics.
import { KafkaError } from "@moldau/base";
import type { Admin, TenantDescription } from "@moldau/client";
import { TENANT_LIMITS } from "@moldau/extensions";
import { memberName, memberOf } from "../planner/names";
import { policyFields, policyOf } from "../planner/policy-fields";
import { type Change, fieldsFrom } from "../planner/resource";
import { about, type Warn } from "../problems";
import { alterCheck } from "./access";
import { type Driver, ignoring, newValues } from "./driver";

/** Lists the tenants, including deleted ones. The list is empty for Apache Kafka, and for a tenant's user. */
export async function clusterTenants(admin: Admin): Promise<TenantDescription[]> {
  if (await admin.ownTenant()) return [];
  return (await admin.listTenants().catch(ignoring(KafkaError.UNSUPPORTED_VERSION))) ?? [];
}

async function liveTenant(admin: Admin, name: string): Promise<TenantDescription | undefined> {
  const tenant = await admin.describeTenant(name);
  return tenant?.isDeleted ? undefined : tenant;
}

function createsTenant(plan: readonly Change[], tenant: string | undefined): boolean {
  return plan.some(({ type, name, action }) => type === "tenant" && name === tenant && action === "create");
}

/** Whether the cluster's verdict on a topic can differ once the earlier changes of the plan are made. */
export function changesRules(plan: readonly Change[]): boolean {
  return plan.some((each) => (each.type === "policy" || each.type === "tenant") && each.action === "update");
}

export function tenantDriver(admin: Admin): Driver {
  const requireAlter = alterCheck(admin);
  function limitsOf(change: Change) {
    const values = newValues(change);
    const changed = TENANT_LIMITS.filter((limit) => limit in values);
    return Object.fromEntries(changed.map((limit) => [limit, values[limit] === null ? null : Number(values[limit])]));
  }
  function create(change: Change, validateOnly: boolean): Promise<void> {
    const { fields, initial } = change.declared!;
    const adoptUsers = initial?.adoptUsers === "true";
    return admin.createTenant(change.name, {
      prefix: fields.prefix,
      limits: limitsOf(change),
      adoptUsers,
      validateOnly,
    });
  }
  return {
    list: async () => (await clusterTenants(admin)).flatMap(({ name, isDeleted }) => (isDeleted ? [] : name)),
    async read(name) {
      const tenant = await liveTenant(admin, name);
      return tenant && { fields: fieldsFrom({ prefix: tenant.prefix, ...tenant.limits }) };
    },
    async check(change) {
      if (change.action === "create") return create(change, true);
      await requireAlter();
      if (change.action === "update" && "prefix" in newValues(change))
        throw new Error(`a tenant's prefix cannot change; declare ${change.observed!.fields.prefix}`);
    },
    write(change) {
      if (change.action === "create") return create(change, false);
      if (change.action === "update") return admin.alterTenant(change.name, limitsOf(change));
      // The topics are kept, because they are separate resources.
      return admin.deleteTenant(change.name, { keepTopics: true });
    },
  };
}

/**
 * Returns the driver for the members of tenants. A pruned member is blocked instead of released, because it would become a
 * user of the cluster.
 */
export function memberDriver(admin: Admin): Driver {
  const requireAlter = alterCheck(admin);
  const isMember = (user: TenantDescription["users"][number]) => user.isAssigned && !user.isBlocked;
  async function write({ name, declared }: Change, validateOnly: boolean): Promise<void> {
    const { tenant, principal } = memberOf(name);
    if (declared) {
      const options = { admin: declared.fields.admin === "true", adoptUsers: declared.initial?.adoptUsers === "true" };
      return admin.assignTenantUser(tenant, principal, { ...options, validateOnly });
    }
    // A principal with the tenant's prefix belongs to it even without an assignment, so it can be released safely.
    const staysByName = principal.startsWith(`User:${(await admin.describeTenant(tenant))?.prefix}`);
    if (!staysByName) return admin.assignTenantUser(tenant, principal, { isBlocked: true, validateOnly });
    return validateOnly ? requireAlter() : admin.releaseTenantUser(tenant, principal);
  }
  return {
    list: async () =>
      (await clusterTenants(admin)).flatMap(({ name, users }) =>
        users.filter(isMember).map(({ principal }) => memberName({ tenant: name, principal })),
      ),
    async read(name) {
      const { tenant, principal } = memberOf(name);
      const user = (await liveTenant(admin, tenant))?.users.find((each) => each.principal === principal);
      return user && isMember(user) ? { fields: fieldsFrom({ admin: user.admin }) } : undefined;
    },
    check: (change, plan) => (createsTenant(plan, memberOf(change.name).tenant) ? requireAlter() : write(change, true)),
    write: (change) => write(change, false),
  };
}

export function policyDriver(admin: Admin, warn: Warn): Driver {
  const describe = async () => (await admin.policies({ action: "describe" })).policies;
  function wanted(change: Change) {
    return policyOf(change.name, fieldsFrom({ ...change.observed?.fields, ...newValues(change) }));
  }
  return {
    async list() {
      const policies = await describe().catch(ignoring(KafkaError.UNSUPPORTED_VERSION));
      return (policies ?? []).map(({ name }) => name);
    },
    async read(name) {
      const policy = (await describe()).find((each) => each.name === name);
      return policy && { fields: policyFields(policy) };
    },
    async check(change, plan) {
      const { name, action } = change;
      if (action === "delete") return void (await admin.policies({ action, name, validateOnly: true }));
      const policy = wanted(change);
      // A tenant that this plan has yet to create is left out, so that the rest of the policy can be validated.
      const tenant = createsTenant(plan, policy.tenant) ? undefined : policy.tenant;
      await admin.policies({ action: "set", policy: { ...policy, tenant }, validateOnly: true });
    },
    async write(change) {
      const { name, action } = change;
      if (action === "delete")
        return void (await admin.policies({ action, name }).catch(ignoring(KafkaError.RESOURCE_NOT_FOUND)));
      const { violations } = await admin.policies({ action: "set", policy: wanted(change) });
      if (violations.length > 0)
        warn(about(change, `existing topics violate it; moldau policy violations ${name} lists them`));
    },
  };
}
