import { aclMistake, KafkaError } from "@moldau/base";
import type { Acl, Admin } from "@moldau/client";
import type { Command } from "commander";
import { CliError, examples, hasCode, plural, printable, type Session, table, usageError } from "@moldau/admin-kit";
import {
  type AclOptions,
  aclsOf,
  declareResources,
  declareRights,
  filtersOf,
  resourcesOf,
} from "../access/acl-options";
import { rulesOf } from "../access/describe-acl";
import { tenantWarnings } from "../tenants/ineffective-acls";

/** ACLs (KIP-11, KIP-290). */
export function aclCommands(parent: Command, session: Session): void {
  declareRights(parent.command("add"))
    .description("add ACLs that allow or deny operations")
    .option("--dry-run", "show the ACLs, change nothing")
    .addHelpText(
      "after",
      examples([
        ["moldau acl add --user alice --producer --topic orders", "alice may write to orders"],
        ["moldau acl add --user bob --consumer --topic 'orders-*' --group billing", "bob may read"],
        ["moldau acl add --user ops --cluster --allow describe,alter", "ACLs on the cluster"],
        ["moldau acl add --user '*' --topic salaries --deny read", "no user may read, whatever other ACLs allow"],
      ]),
    )
    .action((options: AclOptions & { dryRun?: boolean }) => add(session, options));
  declareResources(parent.command("list"))
    .description("list ACLs; for a named resource, all ACLs that apply to it")
    .addHelpText(
      "after",
      examples([
        ["moldau acl list", "all ACLs; super.users do not need any"],
        ["moldau acl list --topic orders", "the ACLs for orders, including those on 'ord*' or '*'"],
        ["moldau acl list --user alice", "what alice may do"],
      ]),
    )
    .action((options: AclOptions) => list(session, options));
  declareRights(parent.command("remove"))
    .description("remove the specified ACLs, or all ACLs of a user or resource")
    .option("--dry-run", "show the ACLs, change nothing")
    .addHelpText(
      "after",
      examples([
        ["moldau acl remove --user alice --producer --topic orders", "undo the corresponding add"],
        ["moldau acl remove --user alice", "all of her ACLs"],
      ]),
    )
    .action((options: AclOptions & { dryRun?: boolean }) => remove(session, options));
}

async function add(session: Session, { dryRun = false, ...options }: AclOptions & { dryRun?: boolean }): Promise<void> {
  if (options.user === undefined) throw usageError("--user is missing; name the user that the ACL applies to");
  const acls = aclsOf(options);
  if (acls.length === 0) {
    throw usageError(
      "name a resource and what to allow, such as --topic orders --producer, --group billing --consumer, or --cluster --allow describe",
    );
  }
  const mistake = acls.map(aclMistake).find(Boolean);
  if (mistake) throw usageError(mistake);
  if (options.consumer && options.group === undefined) {
    await session.note("without --group, only a consumer that commits no offsets can read");
  }
  if (!dryRun) {
    await withAclAdmin(session, async (admin) => {
      const failed = (await admin.createAcls(acls)).find(({ error }) => error !== null);
      if (failed) throw failed.error as Error;
      for (const warning of await tenantWarnings(admin, acls))
        await session.terminal.notes.write(`warning: ${printable(warning)}\n`);
    });
  }
  await show(session, acls);
}

async function list(session: Session, options: AclOptions): Promise<void> {
  const acls = await withAclAdmin(session, (admin) => find(admin, options, true));
  if (acls.length === 0) await session.note("no ACLs found; only super.users have access");
  await show(session, acls);
}

async function remove(
  session: Session,
  { dryRun = false, ...options }: AclOptions & { dryRun?: boolean },
): Promise<void> {
  const named = aclsOf({ ...options, host: options.host ?? ["*"] });
  const isAll = !(options.producer || options.consumer || options.allow || options.deny);
  const filters = isAll ? filtersOf(options, false) : named;
  const namesNothing = options.user === undefined && resourcesOf(options).length === 0;
  if (namesNothing || filters.length === 0) {
    throw usageError("name a user or a resource: --user, --topic, --group, --transactional-id or --cluster");
  }
  const removed = await withAclAdmin(session, async (admin) => {
    if (dryRun) return (await Promise.all(filters.map((filter) => admin.describeAcls(filter as object)))).flat();
    const results = await admin.deleteAcls(filters as object[]);
    const matches = results.flatMap((result) => result.matches);
    const failed = results.find(({ error }) => error !== null) ?? matches.find(({ error }) => error !== null);
    if (failed) throw failed.error as Error;
    return matches.map(({ acl }) => acl);
  });
  if (removed.length === 0) throw new CliError("no ACL matches; see moldau acl list");
  await session.note(`${plural(removed.length, "ACL")} ${dryRun ? "would be removed" : "removed"}`);
  await show(session, removed);
}

async function find(admin: Admin, options: AclOptions, match: boolean): Promise<Acl[]> {
  const found = await Promise.all(filtersOf(options, match).map((filter) => admin.describeAcls(filter)));
  return [...new Map(found.flat().map((acl) => [JSON.stringify(acl), acl])).values()];
}

async function show(session: Session, acls: readonly Acl[]): Promise<void> {
  await session.print({
    data: acls,
    text: () =>
      table(
        ["WHO", "MAY", "ON", "FROM"],
        rulesOf(acls).map(({ who, may, on, from }) => [who, may, on, from]),
      ),
  });
}

async function withAclAdmin<T>(session: Session, work: (admin: Admin) => Promise<T>): Promise<T> {
  try {
    return await session.withAdmin(work);
  } catch (error) {
    if (!hasCode(error, KafkaError.SECURITY_DISABLED)) throw error;
    throw new CliError(
      "this cluster has no authorizer, so all operations are allowed; " +
        "to enable ACLs, set authorizer.class.name on its nodes",
    );
  }
}
