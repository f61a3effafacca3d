// The drivers of `moldau apply` for users, quotas and ACLs. A driver reads one type of resource from the cluster, checks a
// planned change without making it, and writes it. A user resource is one SCRAM credential, with a name such as `alice
// (SCRAM-SHA-512)`. The checks also keep the command from removing its own access.
import { constants, existsSync } from "node:fs";
import { access, mkdir, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { aclMistake, KafkaError, quotaMistake, userMistake } from "@moldau/base";
import type { AclFilter, Admin, ClientOptions } from "@moldau/client";
import { aclName, aclOf, credentialOf, entityName, entityOf } from "../planner/names";
import { type Change, fieldsFrom, keyOf, type Observed, type Resource } from "../planner/resource";
import { type Driver, ignoring, once, throwFirst } from "./driver";
import { OWNERSHIP_TOPIC } from "./ownership-topic";

/** Kafka cannot validate changes of users and ACLs, so the permission for them is checked instead. */
export const alterCheck = (admin: Admin) =>
  once(async () => {
    const { cluster } = await admin.authorizedOperations([]);
    if (!cluster.includes("alter")) throw new Error("this user lacks the permission alter on the cluster");
  });

/** Rejects a new resource that could never take effect. One that exists already does not stop the other changes. */
function rejectIfNew({ action }: Change, mistake: string | undefined): void {
  if (action === "create" && mistake !== undefined) throw new Error(mistake);
}

const observedUser = ({ id }: { id?: string }): Observed => ({ fields: {}, hidesSecret: true, revision: id });

export function userDriver(admin: Admin, { sasl }: ClientOptions, resources: ReadonlyMap<string, Resource>): Driver {
  const requireAlter = alterCheck(admin);
  const describe = async (users?: string[]) =>
    new Map(
      (await admin.describeUserScramCredentials(users, { withIds: true })).flatMap(({ user, credentials }) =>
        credentials.map((each) => [`${user} (${each.mechanism})`, observedUser(each)] as const),
      ),
    );
  const list = async (users?: string[]) => [...(await describe(users)).keys()];
  /** A new password replaces the former one for all mechanisms that the files do not declare separately. */
  async function mechanismsOf({ name, action }: Change) {
    const existing = action === "update" ? await list([credentialOf(name).user]) : [];
    const others = existing.filter((each) => each !== name && !resources.has(keyOf({ type: "user", name: each })));
    return [...others, name].map((each) => credentialOf(each).mechanism);
  }
  /** Whether the change replaces or deletes the password with which this command has authenticated. */
  async function changesOwnPassword(change: Change): Promise<boolean> {
    const { user } = credentialOf(change.name);
    if (!sasl || !("username" in sasl) || sasl.username !== user) return false;
    // Moldau checks a PLAIN password against the SCRAM credentials.
    const affectedMechanisms = [...(await mechanismsOf(change)), "PLAIN"];
    return affectedMechanisms.includes(sasl.mechanism) && change.declared?.secret !== sasl.password;
  }
  return {
    list,
    async read(name) {
      const { user, mechanism } = credentialOf(name);
      const [result] = await admin.describeUserScramCredentials([user], { withIds: true });
      const found = result?.credentials.find((each) => each.mechanism === mechanism);
      return found && observedUser(found);
    },
    readAll: describe,
    async check(change) {
      const { declared } = change;
      rejectIfNew(change, userMistake(credentialOf(change.name).user));
      await requireAlter();
      if (await changesOwnPassword(change)) {
        throw new Error(
          "this command authenticates with that password, and would lock itself out; run it as another user",
        );
      }
      if (declared?.passwordFile) await checkWritable(declared.passwordFile);
      if (declared && declared.secret === undefined) {
        throw new Error(
          "the user has no password; declare password.valueFrom, or pass --secrets FOLDER to save a generated one there",
        );
      }
    },
    async write(change) {
      const { name, declared } = change;
      const file = declared?.passwordFile;
      // The password is saved first, so that no interruption leaves a user whose password is unknown.
      if (file !== undefined) {
        await mkdir(dirname(file), { recursive: true, mode: 0o700 });
        const draft = `${file}.${credentialOf(name).mechanism}`;
        await writeFile(draft, declared!.secret!, { mode: 0o600, flush: true });
        await rename(draft, file);
      }
      const alteration = declared ? { password: declared.secret! } : ({ delete: true } as const);
      // Kafka rejects a request that names a user twice.
      for (const mechanism of await mechanismsOf(change))
        throwFirst(await admin.alterUserScramCredentials([{ ...credentialOf(name), mechanism, ...alteration }]));
    },
  };
}

async function checkWritable(file: string): Promise<void> {
  let folder = dirname(file);
  while (!existsSync(folder) && folder !== dirname(folder)) folder = dirname(folder);
  await access(folder, constants.W_OK).catch(() => {
    throw new Error(
      `a generated password cannot be saved, because ${folder} is read-only; provide the password as ${file}`,
    );
  });
}

export function quotaDriver(admin: Admin): Driver {
  const write = ({ name, differences }: Change, validateOnly: boolean) => {
    const rates = differences.map(({ key, to }) => [key, to === undefined ? null : Number(to)] as const);
    return admin.alterClientQuotas(entityOf(name), Object.fromEntries(rates), { validateOnly });
  };
  return {
    list: async () => (await admin.describeClientQuotas({})).map(({ entity }) => entityName(entity)),
    async read(name) {
      const [found] = await admin.describeClientQuotas(entityOf(name), { strict: true });
      return found && { fields: fieldsFrom(found.quotas) };
    },
    async readAll() {
      const all = await admin.describeClientQuotas({});
      return new Map(all.map(({ entity, quotas }) => [entityName(entity), { fields: fieldsFrom(quotas) }]));
    },
    async check(change) {
      rejectIfNew(change, quotaMistake(entityOf(change.name)));
      await write(change, true);
    },
    write: (change) => write(change, false),
  };
}

export async function hasAuthorizer(admin: Admin): Promise<boolean> {
  return (
    (await admin.describeAcls({ resourceType: "cluster" }).catch(ignoring(KafkaError.SECURITY_DISABLED))) !== undefined
  );
}

/** Whether the change takes away a permission that the rest of the run, or its repetition, may need. */
function restricts({ name, action }: Change, user: string): boolean {
  const { principal, permission, resourceType, resourceName, patternType, operation } = aclOf(name);
  const reducesAccess = action === "delete" ? permission === "allow" : permission !== "allow";
  if (principal !== `User:${user}` || !reducesAccess) return false;
  // The only records that a run reads and writes are those of the ownership topic.
  if (operation !== "read" && operation !== "write") return true;
  const matches =
    patternType === "prefixed"
      ? OWNERSHIP_TOPIC.startsWith(resourceName)
      : ["*", OWNERSHIP_TOPIC].includes(resourceName);
  return resourceType === "topic" && matches;
}

export function aclDriver(admin: Admin, { sasl }: ClientOptions): Driver {
  const requireAlter = alterCheck(admin);
  const isEnabled = once(() => hasAuthorizer(admin));
  return {
    list: async () => ((await isEnabled()) ? (await admin.describeAcls()).map(aclName) : []),
    async read(name) {
      if (!(await isEnabled()))
        throw new Error("the cluster has no authorizer; enable one, or pass --dev to skip ACLs");
      const [found] = await admin.describeAcls(aclOf(name) as AclFilter, { withIds: true });
      return found && { fields: {}, revision: found.id };
    },
    async readAll() {
      const all = await admin.describeAcls({}, { withIds: true });
      return new Map(all.map((acl) => [aclName(acl), { fields: {}, revision: acl.id }]));
    },
    async check(change) {
      rejectIfNew(change, aclMistake(aclOf(change.name)));
      await requireAlter();
      if (sasl && "username" in sasl && restricts(change, sasl.username)) {
        throw new Error(
          "this command could lose a permission that it needs; run it as another user, or use moldau acl",
        );
      }
    },
    async write({ name, action }) {
      if (action !== "delete") return throwFirst(await admin.createAcls([aclOf(name)]));
      throwFirst((await admin.deleteAcls([aclOf(name) as AclFilter])).flatMap((result) => [result, ...result.matches]));
    },
  };
}
