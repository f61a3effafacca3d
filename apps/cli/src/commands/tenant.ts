// `moldau tenant`. A tenant owns the topics, groups and users whose names begin with its prefix. Its users see those names
// without the prefix, as if they had a cluster of their own. The impact of a change lists the existing topics and clients that
// it affects.
import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { type Command, Option } from "commander";
import { CliError, examples, hasCode, plural, type Session, table, usageError } from "@moldau/admin-kit";
import { guardingGroupOf, type TenantDescription, type TenantImpact, workloadIdOf } from "@moldau/extensions";
import { addLimitOptions, limitChangesOf, type LimitOptions, tenantRows, tenantText } from "../tenants/tenant-limits";
import { lostPermissions } from "../tenants/lost-permissions";
import { noteImpact, noteLostPermissions } from "../tenants/tenant-impact";

export function tenantCommands(program: Command, session: Session): void {
  const parent = program
    .command("tenant")
    .description("give teams their own topics, groups, users and limits")
    .addHelpText("after", examples([["moldau tenant create shop", "more: moldau tenant create --help"]]));
  const command = (name: string, description: string, shown: Parameters<typeof examples>[0]) =>
    parent.command(name).description(description).addHelpText("after", examples(shown));
  addLimitOptions(
    command("create <tenant>", "create a tenant, whose users see an empty cluster", [
      ["moldau tenant create shop --max-partitions 500 --max-stored-bytes 500GB", "its topics are stored as shop.NAME"],
      ["moldau user create ada --tenant shop --tenant-admin", "then its administrator"],
      ["moldau tenant create billing --prefix fin-", "a team whose topics and groups begin with fin-"],
    ]),
  )
    .option("--prefix <prefix>", "the beginning of its full names; the default is its name and a dot")
    .option("--adopt-users", "confirm that existing users whose names begin with the prefix become the tenant's")
    .option("--dry-run", "only validate, and list the topics that it would take over")
    .action((name: string, options: CreateOptions) => create(session, name, options));
  command("list", "list the tenants with their limits", [["moldau tenant list --output json", "for scripts"]]).action(
    () => list(session),
  );
  command("describe [tenant]", "show a tenant's users, its limits, and how much of each it uses", [
    ["moldau tenant describe shop", "as the cluster's administrator"],
    ["moldau tenant describe", "as one of its users"],
  ]).action((name: string | undefined) => describe(session, name));
  addLimitOptions(
    command("alter <tenant>", "change a tenant's limits; what it has already remains", [
      ["moldau tenant alter shop --max-connections 200 --produce-rate unlimited", "the other limits are unchanged"],
    ]),
  ).action((name: string, options: LimitOptions) => alter(session, name, options));
  command("assign <tenant> <user>", "add a user to a tenant, or change whether it is an administrator", [
    ["moldau tenant assign shop CN=checkout", "the subject of a client certificate"],
    ["moldau tenant assign shop ada@example.com --admin", "the subject of an OAuth token"],
  ])
    .option("--admin", "the user manages the tenant's topics, users, ACLs and quotas")
    .option("--adopt-users", "confirm that the user loses its permissions outside the tenant")
    .option("--dry-run", "only list the user's clients, which will have to omit the prefix")
    .action((name: string, user: string, options: AssignOptions) => assign(session, { name, user }, options));
  command(
    "release <tenant> <user>",
    "make a user a user of the cluster; removes its password and its ACLs in the tenant",
    [["moldau tenant release shop CN=checkout", "it then sees the cluster's full names, as far as ACLs allow"]],
  ).action(async (name: string, user: string) => {
    const principal = principalOf(user);
    await session.withAdmin((admin) => admin.releaseTenantUser(name, principal));
    await session.print({ data: { tenant: name, principal }, text: () => `released ${principal} from tenant ${name}` });
  });
  command("delete <tenant>", "delete a tenant with its users' passwords, ACLs and quotas, and block its users", [
    ["moldau tenant delete shop --delete-topics", "also all of its records and groups"],
  ])
    .addOption(new Option("--delete-topics", "delete its topics and groups").conflicts("keepTopics"))
    .option("--keep-topics", "keep its topics and groups, under their full names")
    .action((name: string, options: DeleteOptions) => remove(session, name, options));
  command("forget <tenant>", "free the name and the prefix of a deleted tenant, and stop blocking its users", [
    ["moldau tenant forget shop", "after its users' certificates and OAuth accounts are revoked"],
  ]).action(async (name: string) => {
    await session.withAdmin((admin) => admin.forgetTenant(name));
    await session.print({ data: { tenant: name, forgotten: true }, text: () => `forgot tenant ${name}` });
  });
}

type CreateOptions = LimitOptions & { prefix?: string; adoptUsers?: boolean; dryRun?: boolean };
type AssignOptions = { admin?: boolean; adoptUsers?: boolean; dryRun?: boolean };
type DeleteOptions = { deleteTopics?: boolean; keepTopics?: boolean };

function principalOf(user: string): string {
  return user.startsWith("User:") ? user : `User:${user}`;
}

async function existing(admin: Admin, name: string): Promise<TenantDescription> {
  const tenant = await admin.describeTenant(name);
  if (tenant === undefined) throw new CliError(`there is no tenant ${name}; see moldau tenant list`);
  return tenant;
}

async function create(session: Session, name: string, options: CreateOptions): Promise<void> {
  const { prefix, adoptUsers, dryRun } = options;
  const limits = limitChangesOf(options);
  const { tenant, impact } = await session.withAdmin(async (admin) => {
    const impact = await admin.previewTenantChange({ action: "create", name, prefix, adoptUsers, limits });
    await noteImpact(session, impact);
    if (dryRun) return { impact };
    await admin.createTenant(name, { prefix, adoptUsers, limits });
    return { impact, tenant: await admin.describeTenant(name) };
  });
  const topics = tenant?.topics ?? impact?.topics.length;
  const adopted = topics ? `, and ${plural(topics, "existing topic")}` : "";
  await session.print({
    data: { ...(tenant ?? { name, limits, ...(dryRun && { dryRun }) }), ...affected(impact) },
    text: () =>
      `${dryRun ? "would create" : "created"} tenant ${name} with the prefix "${prefix ?? `${name}.`}"${adopted}`,
  });
  if (!dryRun) await session.note(`next: moldau user create NAME --tenant ${name} --tenant-admin`);
}

async function assign(
  session: Session,
  { name, user }: { name: string; user: string },
  options: AssignOptions,
): Promise<void> {
  const { admin: isAdmin = false, adoptUsers, dryRun } = options;
  const principal = principalOf(user);
  const { impact, lost } = await session.withAdmin(async (admin) => {
    const impact = await admin.previewTenantChange({ action: "assign", name, principal, admin: isAdmin, adoptUsers });
    await noteImpact(session, impact);
    const lost = await lostPermissions(admin, { name, principal });
    await noteLostPermissions(session, principal, lost);
    if (impact?.clients.length && !adoptUsers) rejectLostTopics(principal, impact, await existing(admin, name));
    if (!dryRun) await admin.assignTenantUser(name, principal, { admin: isAdmin, adoptUsers });
    return { impact, lost };
  });
  await session.print({
    data: {
      tenant: name,
      principal,
      admin: isAdmin,
      ...(dryRun && { dryRun }),
      ...affected(impact),
      ...(lost.length > 0 && { lostPermissions: lost }),
    },
    text: () =>
      `${principal} ${dryRun ? "would be" : "is"} ${isAdmin ? "an administrator" : "a user"} of tenant ${name}`,
  });
}

/** The controller checks the ACLs that name the user. Its clients may also use topics that are open to all users. */
function rejectLostTopics(principal: string, { clients }: TenantImpact, { prefix }: TenantDescription): void {
  const lost = new Set(clients.flatMap(({ topics }) => topics).filter((topic) => !topic.startsWith(prefix)));
  if (lost.size === 0) return;
  throw new CliError(
    `the clients of ${principal} would lose their access to ${[...lost].join(", ")}, outside the prefix "${prefix}"; ` +
      "offer the tenant the topics that they read (moldau offer create), and confirm with --adopt-users",
  );
}

function affected(impact: TenantImpact | undefined): { impact?: TenantImpact } {
  return impact && impact.topics.length + impact.clients.length > 0 ? { impact } : {};
}

async function list(session: Session): Promise<void> {
  const tenants = await session.withAdmin((admin) => admin.listTenants());
  if (tenants.length === 0) await session.note("no tenants yet; create one with moldau tenant create NAME");
  await session.print({ data: tenants, text: () => table(...tenantRows(tenants)) });
}

async function describe(session: Session, name: string | undefined): Promise<void> {
  const described = await session.withAdmin(async (admin) => {
    const wanted = name ?? (await admin.ownTenant())?.name;
    if (wanted === undefined) throw usageError("you belong to no tenant, so name one; see moldau tenant list");
    return existing(admin, wanted);
  });
  await session.print({ data: described, text: () => tenantText(described) });
}

async function alter(session: Session, name: string, options: LimitOptions): Promise<void> {
  const limits = limitChangesOf(options);
  if (Object.keys(limits).length === 0) throw usageError("give a limit to change, such as --max-partitions 500");
  await session.withAdmin((admin) => admin.alterTenant(name, limits));
  await session.print({ data: { tenant: name, limits }, text: () => `changed the limits of tenant ${name}` });
}

async function remove(session: Session, name: string, { deleteTopics, keepTopics }: DeleteOptions): Promise<void> {
  const deleted = await session.withAdmin(async (admin) => {
    const { prefix, isDeleted } = await existing(admin, name);
    // The users are blocked first, so that they create nothing meanwhile. A second run finishes an interrupted one.
    if (!(isDeleted && deleteTopics)) await admin.deleteTenant(name, { keepTopics: keepTopics ?? deleteTopics });
    if (!deleteTopics) return { topics: [], groups: [] };
    const topics = (await admin.listTopics()).map((each) => each.name).filter((each) => each.startsWith(prefix));
    for (const topic of topics) await admin.deleteTopic(topic);
    const groups = (await admin.listGroups()).map(({ groupId }) => groupId).filter((each) => each.startsWith(prefix));
    const deletedGroups = await deleteEmptyGroups(admin, groups);
    await removeRemains(admin, prefix);
    return { topics, groups: deletedGroups };
  });
  const { topics, groups } = deleted;
  const contents = deleteTopics ? `, ${plural(topics.length, "topic")} and ${plural(groups.length, "group")}` : "";
  await session.print({
    data: { tenant: name, deleted: true, topics, groups },
    text: () => `deleted tenant ${name}${contents}; its users stay blocked until moldau tenant forget ${name}`,
  });
}

/** Workload records and group configurations outlast their groups, and the next tenant with this prefix would get them. */
async function removeRemains(admin: Admin, prefix: string): Promise<void> {
  for (const record of (await admin.describeWorkloads())?.workloads ?? []) {
    if (guardingGroupOf(record).startsWith(prefix))
      await admin.changeWorkload({ action: "remove", workload: workloadIdOf(record) });
  }
  for (const resource of await admin.listConfigResources(["group"])) {
    if (!resource.name.startsWith(prefix)) continue;
    const keys = (await admin.describeConfigs(resource)).filter(({ isDefault }) => !isDefault);
    await admin.alterConfigs(resource, Object.fromEntries(keys.map(({ name }) => [name, null])));
  }
}

/** A group whose members have not timed out yet has no offsets left, and expires by itself. */
async function deleteEmptyGroups(admin: Admin, groups: readonly string[]): Promise<string[]> {
  const deleted: string[] = [];
  for (const group of groups) {
    try {
      await admin.deleteGroup(group);
      deleted.push(group);
    } catch (error) {
      if (!hasCode(error, KafkaError.NON_EMPTY_GROUP) && !hasCode(error, KafkaError.GROUP_ID_NOT_FOUND)) throw error;
    }
  }
  return deleted;
}
