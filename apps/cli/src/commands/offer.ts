// `moldau offer` shares a topic between tenants. The owner offers the topic to another tenant, the reader. The reader accepts
// it under an alias, which is the topic's name for its clients. A topic is written as OWNER/TOPIC, and its full name is the
// owner's prefix and the topic.
import type { Admin } from "@moldau/client";
import type { Command } from "commander";
import { examples, type Session, table, usageError } from "@moldau/admin-kit";
import { offerStatesOf, type OwnedTopic, ownedTopicText, parseOwnedTopic } from "@moldau/extensions";
import { OFFER_HEADINGS, offerRow } from "../tenants/offer-table";
import { visibleTenants } from "../tenants/visible-tenants";

const TENANT_OPTION = [
  "--tenant <tenant>",
  "the tenant that reads it; needed by the cluster's administrators",
] as const;

export function offerCommands(program: Command, session: Session): void {
  const parent = program
    .command("offer")
    .description("let a tenant read a topic of another tenant, or of the cluster")
    .addHelpText("after", examples([["moldau offer create orders --to billing", "more: moldau offer create --help"]]));
  const command = (name: string, description: string, shown: Parameters<typeof examples>[0]) =>
    parent.command(name).description(description).addHelpText("after", examples(shown));
  command("create <topic>", "offer a topic to a tenant, which can read it after it has accepted", [
    ["moldau offer create orders --to billing", "as an administrator of the topic's tenant"],
    ["moldau offer create shop/orders --to billing --as shop-orders", "as the cluster's administrator, for both sides"],
  ])
    .requiredOption("--to <tenant>", "the tenant that may read it")
    .option("--as <alias>", "also accept it under this name; only for the cluster's administrators")
    .action((topic: string, options: CreateOptions) => create(session, topic, options));
  command("list", "list the offers and their aliases", [["moldau offer list --output json", "for scripts"]]).action(
    () => list(session),
  );
  command("accept <topic>", "give an offered topic a name in the tenant that reads it", [
    ["moldau offer accept shop/orders --as shop-orders", "the topic orders of the tenant shop"],
  ])
    .option("--as <alias>", "the name for the tenant's clients; the default is the owner's name for it")
    .option(...TENANT_OPTION)
    .action((topic: string, options: AcceptOptions) => accept(session, topic, options));
  command("revoke <topic>", "end an offer; the tenant's clients are denied at once", [
    ["moldau offer revoke orders --to billing", "its alias remains, and works again after a new offer"],
  ])
    .requiredOption("--to <tenant>", "the tenant that it was offered to")
    .action((topic: string, { to }: CreateOptions) => revoke(session, { topic, reader: to }));
  command("remove-alias <alias>", "remove the name of an offered topic from the tenant that reads it", [
    ["moldau offer remove-alias shop-orders", "stop its consumers first, or they may create a topic of that name"],
  ])
    .option(...TENANT_OPTION)
    .action((name: string, options: AcceptOptions) => removeAlias(session, name, options));
}

type CreateOptions = { to: string; as?: string };
type AcceptOptions = { tenant?: string; as?: string };

/**
 * Resolves a topic's name to its owner. A name without an owner means the caller's own topic if the caller has a tenant, and
 * is otherwise a full name.
 */
async function ownedTopic(admin: Admin, text: string): Promise<OwnedTopic> {
  const named = parseOwnedTopic(text);
  if (named.owner !== undefined) return named;
  const own = await admin.ownTenant();
  return own ? { owner: own.name, topic: text } : byFullName(admin, text);
}

async function byFullName(admin: Admin, fullName: string): Promise<OwnedTopic> {
  const owner = (await visibleTenants(admin)).find(({ prefix }) => fullName.startsWith(prefix));
  return owner ? { owner: owner.name, topic: fullName.slice(owner.prefix.length) } : { topic: fullName };
}

async function readerOf(admin: Admin, { tenant }: AcceptOptions): Promise<string> {
  const reader = tenant ?? (await admin.ownTenant())?.name;
  if (reader === undefined) throw usageError("you belong to no tenant, so name the reader with --tenant");
  return reader;
}

async function create(session: Session, text: string, { to: reader, as: name }: CreateOptions): Promise<void> {
  const offer = await session.withAdmin(async (admin) => {
    const offer = { ...(await ownedTopic(admin, text)), reader };
    if (name !== undefined && (await admin.ownTenant()))
      throw usageError(`the tenant ${reader} chooses its alias itself, with moldau offer accept; omit --as`);
    // An invalid alias must not leave the offer behind.
    if (name !== undefined)
      await admin.acceptTopicOffer({ ...offer, name }, { withoutOffer: true, validateOnly: true });
    await admin.offerTopic(offer);
    if (name !== undefined) await admin.acceptTopicOffer({ ...offer, name });
    return offer;
  });
  const topic = ownedTopicText(offer);
  await session.print({
    data: { ...offer, name },
    text: () => `offered ${topic} to tenant ${reader}${name === undefined ? "" : `, which reads it as ${name}`}`,
  });
  if (name === undefined) await session.note(`next, in tenant ${reader}: moldau offer accept ${topic} --as NAME`);
}

async function list(session: Session): Promise<void> {
  const states = offerStatesOf(await session.withAdmin((admin) => admin.listTenants()));
  if (states.length === 0) await session.note("no offers yet; make one with moldau offer create TOPIC --to TENANT");
  await session.print({ data: states, text: () => table(OFFER_HEADINGS, states.map(offerRow)) });
}

async function accept(session: Session, text: string, options: AcceptOptions): Promise<void> {
  const alias = await session.withAdmin(async (admin) => {
    const offered = (await admin.ownTenant()) ? parseOwnedTopic(text) : await ownedTopic(admin, text);
    const alias = { ...offered, reader: await readerOf(admin, options), name: options.as ?? offered.topic };
    await admin.acceptTopicOffer(alias);
    return alias;
  });
  const { reader, name } = alias;
  await session.print({ data: alias, text: () => `tenant ${reader} reads ${ownedTopicText(alias)} as ${name}` });
}

async function revoke(session: Session, { topic, reader }: { topic: string; reader: string }): Promise<void> {
  const offer = await session.withAdmin(async (admin) => {
    const offer = { ...(await ownedTopic(admin, topic)), reader };
    await admin.revokeTopicOffer(offer);
    return offer;
  });
  await session.print({
    data: { ...offer, revoked: true },
    text: () => `revoked the offer of ${ownedTopicText(offer)} to tenant ${reader}`,
  });
}

async function removeAlias(session: Session, name: string, options: AcceptOptions): Promise<void> {
  const reader = await session.withAdmin(async (admin) => {
    const reader = await readerOf(admin, options);
    await admin.removeTopicAlias({ reader, name });
    return reader;
  });
  await session.print({
    data: { reader, name, removed: true },
    text: () => `removed the alias ${name} from tenant ${reader}`,
  });
}
