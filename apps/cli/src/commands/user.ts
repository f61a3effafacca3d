import { userMistake } from "@moldau/base";
import type { Admin, ScramChange, ScramMechanism } from "@moldau/client";
import { type Command, Option } from "commander";
import { CliError, examples, plural, type Session, table, usageError } from "@moldau/admin-kit";
import { readPassword } from "../connection/read-password";

const mechanisms: readonly ScramMechanism[] = ["SCRAM-SHA-512", "SCRAM-SHA-256"];
const PASSWORD_FILE = "file whose first line is the password; - is standard input";

/** Accounts for SCRAM authentication (KIP-554). */
export function userCommands(parent: Command, session: Session): void {
  parent
    .command("create")
    .description("create a SCRAM user; prompts for the password")
    .argument("<user>", "name")
    .addOption(
      new Option("--mechanism <mechanism>", "SASL mechanism of the user").choices(mechanisms).default(mechanisms[0]),
    )
    .option("--password-file <file>", PASSWORD_FILE)
    .option("--tenant <tenant>", "the tenant that the user belongs to; see moldau tenant")
    .option("--tenant-admin", "the user manages that tenant's topics, users, ACLs and quotas")
    .addHelpText(
      "after",
      examples([
        ["moldau user create alice", "prompts for the password"],
        ["openssl rand -base64 24 | tee alice.secret | moldau user create alice", "a generated one"],
        ["moldau acl add --user alice --producer --topic orders", "then grant her permissions"],
        ["moldau user create ada --tenant shop --tenant-admin", "the administrator of a tenant"],
      ]),
    )
    .action((user: string, options: CreateOptions) => create(session, user, options));
  parent
    .command("passwd")
    .description("change a user's password; open connections stay open until their session ends")
    .argument("<user>", "name")
    .addOption(new Option("--mechanism <mechanism>", "add this SASL mechanism for the user").choices(mechanisms))
    .option("--password-file <file>", PASSWORD_FILE)
    .addHelpText(
      "after",
      examples([
        ["moldau user passwd alice", "prompts for the new password"],
        ["moldau user passwd alice --mechanism SCRAM-SHA-256", "add a mechanism for an older client"],
      ]),
    )
    .action((user: string, options: { mechanism?: ScramMechanism; passwordFile?: string }) =>
      change(session, user, options),
    );
  parent
    .command("list")
    .description("list users and their SASL mechanisms")
    .addHelpText("after", examples([["moldau user list", "the cluster stores no passwords, so none are shown"]]))
    .action(() => list(session));
  parent
    .command("delete")
    .description("delete users; their ACLs remain")
    .argument("<user...>", "names")
    .addHelpText(
      "after",
      examples([
        ["moldau user delete alice", "she can no longer authenticate"],
        ["moldau acl remove --user alice", "her ACLs"],
      ]),
    )
    .action((users: string[]) => remove(session, users));
}

interface CreateOptions {
  mechanism: ScramMechanism;
  passwordFile?: string;
  tenant?: string;
  tenantAdmin?: boolean;
}

async function create(
  session: Session,
  user: string,
  { mechanism, passwordFile: file, tenant, tenantAdmin = false }: CreateOptions,
): Promise<void> {
  if (tenantAdmin && tenant === undefined) throw usageError("--tenant-admin needs --tenant");
  const mistake = userMistake(user);
  if (mistake) throw usageError(mistake);
  await session.withAdmin(async (admin) => {
    if ((await mechanismsOf(admin, user)).length > 0) {
      throw new CliError(`user ${user} already exists; change the password with moldau user passwd ${user}`);
    }
    const assign = async (validateOnly: boolean) =>
      tenant === undefined
        ? undefined
        : admin.assignTenantUser(tenant, `User:${user}`, { admin: tenantAdmin, validateOnly });
    await assign(true);
    const password = await readPassword(session.terminal, { user, file, isNew: true });
    // The membership precedes the password in the metadata log, so no gateway ever sees the user outside its tenant.
    await assign(false);
    await apply(admin, [{ user, mechanism, password }]);
    if (tenant === undefined) await noteMembership(session, admin, user);
  });
  const role = tenant === undefined ? "" : ` as ${tenantAdmin ? "an administrator" : "a user"} of tenant ${tenant}`;
  await session.print({
    data: { user, mechanism, ...(tenant !== undefined && { tenant, tenantAdmin }) },
    text: () => `created user ${user} (${mechanism})${role}`,
  });
}

/**
 * Prints a note if the user is a member of a tenant. A user can belong to a tenant by its name, or by an assignment that has
 * outlasted an earlier user of that name.
 */
async function noteMembership(session: Session, admin: Admin, user: string): Promise<void> {
  for (const { name, users, isDeleted } of await admin.listTenants().catch(() => [])) {
    const member = users.find(({ principal }) => principal === `User:${user}`);
    if (member === undefined) continue;
    const isBlocked = isDeleted === true || member.isBlocked === true;
    await session.note(
      `${user} ${isBlocked ? "is blocked as a former user of" : "belongs to"} tenant ${name}; see moldau tenant describe ${name}`,
    );
  }
}

async function change(
  session: Session,
  user: string,
  { mechanism, passwordFile: file }: { mechanism?: ScramMechanism; passwordFile?: string },
): Promise<void> {
  await session.withAdmin(async (admin) => {
    const known = await mechanismsOf(admin, user);
    if (known.length === 0) throw new CliError(`there is no user ${user}; create it with moldau user create ${user}`);
    const password = await readPassword(session.terminal, { user, file, isNew: true });
    const wanted = new Set(mechanism === undefined ? known : [...known, mechanism]);
    await apply(
      admin,
      [...wanted].map((mechanism) => ({ user, mechanism, password })),
    );
  });
  await session.print({ data: { user }, text: () => `changed the password of ${user}` });
}

async function list(session: Session): Promise<void> {
  const accounts = await session.withAdmin((admin) => admin.describeUserScramCredentials());
  const users = accounts
    .map(({ user, credentials }) => ({ user, credentials }))
    .sort((a, b) => (a.user < b.user ? -1 : 1));
  if (users.length === 0) await session.note("no users yet; create one with moldau user create NAME");
  await session.print({
    data: users,
    text: () =>
      table(
        ["USER", "MECHANISMS"],
        users.map(({ user, credentials }) => [user, credentials.map(({ mechanism }) => mechanism).join(", ")]),
      ),
  });
}

async function remove(session: Session, users: readonly string[]): Promise<void> {
  await session.withAdmin(async (admin) => {
    const known = await Promise.all(users.map(async (user) => ({ user, mechanisms: await mechanismsOf(admin, user) })));
    const missing = known.filter((each) => each.mechanisms.length === 0).map(({ user }) => user);
    if (missing.length > 0) throw new CliError(`there is no user ${missing.join(", ")}; see moldau user list`);
    await apply(
      admin,
      known.flatMap((each) =>
        each.mechanisms.map((mechanism) => ({ user: each.user, mechanism, delete: true }) as const),
      ),
    );
    const principals = new Set(users.map((user) => `User:${user}`));
    // Clusters without an authorizer reject this request.
    const acls = (await admin.describeAcls().catch(() => [])).filter(({ principal }) => principals.has(principal));
    if (acls.length > 0) {
      const whose = users.map((user) => `--user ${user}`).join(" ");
      await session.note(`${plural(acls.length, "ACL")} left; remove them with moldau acl remove ${whose}`);
    }
  });
  await session.print({
    data: users.map((user) => ({ user, deleted: true })),
    text: () => users.map((user) => `deleted user ${user}`).join("\n"),
  });
}

async function mechanismsOf(admin: Admin, user: string): Promise<ScramMechanism[]> {
  const [account] = await admin.describeUserScramCredentials([user]);
  return account?.credentials.map(({ mechanism }) => mechanism) ?? [];
}

/** Applies the changes one at a time, because Kafka rejects two changes of one user in a request. */
async function apply(admin: Admin, changes: readonly ScramChange[]): Promise<void> {
  for (const change of changes) {
    const [result] = await admin.alterUserScramCredentials([change]);
    if (result?.error) throw result.error as Error;
  }
}
