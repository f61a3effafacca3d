// The drivers of `moldau apply` for topics that tenants share. With an offer, a topic's owner lets another tenant read it. That
// reader accepts the offer by creating an alias, which is the topic's name within its own tenant.
//
// The names of these resources omit the caller's own tenant, and `withOwnTenant` fills it in.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, TenantDescription, TopicAlias, TopicOffer } from "@moldau/client";
import { offerText, ownedTopicText, parseOwnedTopic } from "@moldau/extensions";
import { aliasName, aliasOf, offerOf } from "../planner/names";
import type { Change } from "../planner/resource";
import { alterCheck } from "./access";
import { type Driver, ignoring } from "./driver";

const { RESOURCE_NOT_FOUND, UNSUPPORTED_VERSION } = KafkaError;

/** The tenants that the caller sees, and its own. There are none for Apache Kafka. */
async function visibleTenants(admin: Admin): Promise<{ own: string | undefined; tenants: TenantDescription[] }> {
  const tenants = (await admin.listTenants().catch(ignoring(UNSUPPORTED_VERSION))) ?? [];
  return { own: (await admin.ownTenant())?.name, tenants };
}

/** Returns the aliases of the caller's tenant: the names that look like topics to a tenant's user, but are not its own. */
export async function ownAliases(admin: Admin): Promise<Set<string>> {
  const own = await admin.ownTenant();
  const aliases = own && (await admin.describeTenant(own.name))?.aliases;
  return new Set(aliases?.map(({ name }) => name));
}

/**
 * Returns an error handler that ignores RESOURCE_NOT_FOUND if the plan creates a tenant, topic or offer. The cluster cannot
 * validate a change that depends on such a resource.
 */
function unlessCreated(plan: readonly Change[]): (error: unknown) => void {
  return (error) => {
    const creates = plan.some(({ type, action }) => action === "create" && ["tenant", "topic", "offer"].includes(type));
    if (!creates || !hasCode(error, RESOURCE_NOT_FOUND)) throw error;
  };
}

export function offerDriver(admin: Admin): Driver {
  const requireAlter = alterCheck(admin);
  async function withOwnTenant(name: string): Promise<TopicOffer> {
    const offer = offerOf(name);
    return { ...offer, owner: offer.owner ?? (await admin.ownTenant())?.name };
  }
  return {
    async list() {
      const { own, tenants } = await visibleTenants(admin);
      const offers = tenants.flatMap(({ offers = [] }) => offers);
      if (own === undefined) return [...new Set(offers.map(offerText))];
      return offers.flatMap(({ owner, ...offer }) => (owner === own ? offerText(offer) : []));
    },
    async read(name) {
      const offer = await withOwnTenant(name);
      const described = await admin.describeTenant(offer.owner ?? offer.reader);
      return described?.offers?.some((each) => offerText(each) === offerText(offer)) ? { fields: {} } : undefined;
    },
    async check({ name, action }, plan) {
      if (action === "delete") return requireAlter();
      await admin.offerTopic(await withOwnTenant(name), { validateOnly: true }).catch(unlessCreated(plan));
    },
    async write({ name, action }) {
      const offer = await withOwnTenant(name);
      if (action === "delete") await admin.revokeTopicOffer(offer).catch(ignoring(RESOURCE_NOT_FOUND));
      else await admin.offerTopic(offer);
    },
  };
}

export function aliasDriver(admin: Admin): Driver {
  const requireAlter = alterCheck(admin);
  async function withOwnTenant(resource: string): Promise<Pick<TopicAlias, "reader" | "name">> {
    const { reader = (await admin.ownTenant())?.name, name } = aliasOf(resource);
    if (reader === undefined) throw new Error("this user belongs to no tenant, so spec.tenant must name the reader");
    return { reader, name };
  }
  async function declaredBy({ name, declared }: Change): Promise<TopicAlias> {
    return { ...(await withOwnTenant(name)), ...parseOwnedTopic(declared!.fields.topic!) };
  }
  async function accept(change: Change, validateOnly: boolean): Promise<void> {
    const withoutOffer = change.declared!.initial?.withoutOffer === "true";
    await admin.acceptTopicOffer(await declaredBy(change), { withoutOffer, validateOnly });
  }
  return {
    async list() {
      const { own, tenants } = await visibleTenants(admin);
      const aliases = tenants.flatMap(({ aliases = [] }) => aliases);
      return aliases.map(({ reader, name }) => aliasName({ reader: reader === own ? undefined : reader, name }));
    },
    async read(resource) {
      const { reader, name } = await withOwnTenant(resource);
      const alias = (await admin.describeTenant(reader))?.aliases?.find((each) => each.name === name);
      return alias && { fields: { topic: ownedTopicText(alias) }, inherited: { offered: String(alias.isOffered) } };
    },
    async check(change, plan) {
      if (change.action === "create") return accept(change, true).catch(unlessCreated(plan));
      await requireAlter();
      if (change.action === "update")
        throw new Error("an alias cannot get another topic, whose offsets would differ; declare a new alias");
    },
    async write(change) {
      if (change.action !== "delete") return accept(change, false);
      await admin.removeTopicAlias(await withOwnTenant(change.name)).catch(ignoring(RESOURCE_NOT_FOUND));
    },
  };
}
