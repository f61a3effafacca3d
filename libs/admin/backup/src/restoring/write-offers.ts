// Restores offers and aliases. They are not needed for the records, so a rejection is only a warning.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, TopicOffer } from "@moldau/client";
import { offerText } from "@moldau/extensions";
import type { Snapshot } from "../format/snapshot";
import { forEachAbortable, type Watcher } from "../work";

const REJECTIONS = [
  KafkaError.CLUSTER_AUTHORIZATION_FAILED,
  KafkaError.DUPLICATE_RESOURCE,
  KafkaError.INVALID_REQUEST,
  KafkaError.INVALID_TOPIC_EXCEPTION,
  KafkaError.POLICY_VIOLATION,
  KafkaError.RESOURCE_NOT_FOUND,
  KafkaError.TOPIC_ALREADY_EXISTS,
  KafkaError.UNSUPPORTED_VERSION,
];

/**
 * Restores the aliases. Call it before the topics are filled, so that no client creates a topic with the name of an alias
 * meanwhile.
 */
export async function writeAliases(admin: Admin, { offers }: Snapshot, watcher: Watcher): Promise<void> {
  if (offers === undefined) return;
  const own = (await admin.ownTenant())?.name;
  await forEachAbortable(offers.aliases, watcher, async (saved) => {
    const alias = offers.tenant === undefined ? saved : { ...saved, reader: own ?? saved.reader };
    await admin
      .acceptTopicOffer(alias, { withoutOffer: own === undefined })
      .catch(warning(`the alias ${alias.name} of ${offerText(alias)}`, watcher));
  });
}

/**
 * Restores the offers of topics. Only the restored topics are offered, because a topic of the cluster with the same name may
 * have other contents.
 */
export async function writeOffers(
  admin: Admin,
  { offers, topics, tenants }: Snapshot,
  watcher: Watcher,
): Promise<void> {
  if (offers === undefined) return;
  const own = (await admin.ownTenant())?.name;
  const restored = new Set(topics.map(({ name }) => name));
  const prefixes = new Map(tenants?.map(({ name, prefix }) => [name, prefix]));
  const savedName = ({ owner = "", topic }: TopicOffer) => (prefixes.get(owner) ?? "") + topic;
  const wanted = offers.made.filter((offer) => restored.has(savedName(offer)));
  await forEachAbortable(wanted, watcher, async (saved) => {
    // The backup of a tenant's user has no prefixes, so its topics belong to whoever restores them.
    const offer = offers.tenant === undefined ? saved : { ...saved, owner: own };
    await admin.offerTopic(offer).catch(warning(`the offer of ${offerText(offer)}`, watcher));
  });
}

function warning(subject: string, watcher: Watcher): (error: Error) => void {
  return (error) => {
    if (!hasCode(error, ...REJECTIONS)) throw error;
    watcher.onWarning?.(`${subject} was not restored: ${error.message}`);
  };
}
