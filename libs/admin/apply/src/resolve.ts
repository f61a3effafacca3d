// Completes the declarations of `moldau apply` with what depends on the cluster: it has the SQL parsed, adapts the resources
// for --dev, generates the passwords of new users, and hashes each secret. That hash, the fingerprint, later shows whether a
// secret has changed, because the cluster does not return it.
import { randomBytes, scrypt } from "node:crypto";
import { promisify } from "node:util";
import { countText } from "@moldau/base";
import { hasAuthorizer } from "./cluster/access";
import { brokerCount } from "./cluster/brokers";
import type { Connection } from "./cluster/connection";
import { keysOfQueue, QUEUE_KEYS } from "./cluster/groups";
import { type Declarations, withoutDuplicates } from "./files/declarations";
import { policyOf } from "./planner/policy-fields";
import { type Fields, keyOf, type Resource } from "./planner/resource";
import { ApplyError, type Warn } from "./problems";

export interface ResolveOptions {
  /** The cluster that the files are meant for. */
  readonly clusterId?: string | undefined;
  /** Adapts files for production to a small cluster without security. */
  readonly dev?: boolean | undefined;
  /**
   * A cache, so that a process that applies repeatedly does not hash unchanged secrets again. It keeps the entries of the last
   * run.
   */
  readonly fingerprints?: Map<string, { secret: string; fingerprint: string }>;
  readonly warn: Warn;
}

export async function resolveResources(
  { resources, scripts }: Declarations,
  connection: Connection,
  options: ResolveOptions,
): Promise<Resource[]> {
  const { admin, drivers } = connection;
  const { clusterId } = await admin.describeCluster();
  if ((options.clusterId ?? clusterId) !== clusterId) {
    throw new ApplyError([
      `the cluster's id is ${clusterId}, not ${options.clusterId}; check --bootstrap and the profile`,
    ]);
  }
  const definitions = withoutDuplicates(await drivers.sql.parse(scripts));
  let all = [...resources, ...definitions];
  if (options.dev) all = await adaptedForDevelopment(all, connection, options.warn);
  // A user with two mechanisms has one password.
  const passwords = new Map(
    all.flatMap(({ passwordFile }) => (passwordFile ? [[passwordFile, randomBytes(24).toString("hex")] as const] : [])),
  );
  const users = new Set(passwords.size > 0 ? await drivers.user.list() : []);
  const known = new Map(options.fingerprints);
  options.fingerprints?.clear();
  const complete = await Promise.all(
    all.map(async (resource) => {
      const secret =
        resource.passwordFile && !users.has(resource.name) ? passwords.get(resource.passwordFile) : resource.secret;
      if (secret === undefined) return resource;
      const salt = `${clusterId} ${keyOf(resource)}`;
      const former = known.get(salt);
      // The hash is slow and salted, because everybody who may run diff can read it.
      const fingerprint =
        former?.secret === secret
          ? former.fingerprint
          : ((await promisify(scrypt)(secret, salt, 16)) as Buffer).toString("base64url");
      options.fingerprints?.set(salt, { secret, fingerprint });
      return { ...resource, secret, fingerprint };
    }),
  );
  connection.declare(complete);
  return drivers.sql.complete(withKeysOfQueues(complete));
}

/** Drops the ACLs and tenants if the cluster has no authorizer, and limits the replicas to its number of brokers. */
async function adaptedForDevelopment(resources: Resource[], { admin }: Connection, warn: Warn): Promise<Resource[]> {
  let all = resources;
  const skipsAcls = all.some(({ type }) => type === "acl") && !(await hasAuthorizer(admin));
  if (skipsAcls) warn("ACLs are skipped, because the cluster has no authorizer");
  const isOfTenant = ({ type, fields }: Resource) =>
    ["tenant", "member", "offer", "alias"].includes(type) || (type === "policy" && fields.tenant !== undefined);
  if (all.some(isOfTenant) && !(await hasAuthorizer(admin))) {
    warn("tenants are skipped, because the cluster has no authorizer");
    all = all.filter((each) => !isOfTenant(each));
  }
  const brokers = await brokerCount(admin);
  all = all.map((each) => (each.type === "policy" ? relaxedPolicy(each, brokers, warn) : each));
  const limited = (fields: Fields = {}) => limitReplicas(fields, brokers, warn);
  return all
    .filter(({ type }) => !(skipsAcls && type === "acl"))
    .map((each) =>
      each.type === "topic" || each.type === "queue"
        ? { ...each, fields: limited(each.fields), initial: limited(each.initial) }
        : each,
    );
}

/** A queue and a group with one name share a configuration. Each gets the other's keys as `sharedKeys`, so that it leaves them alone. */
function withKeysOfQueues(resources: readonly Resource[]): Resource[] {
  const named = (type: string) => new Map(resources.flatMap((each) => (each.type === type ? [[each.name, each]] : [])));
  const [queues, groups] = [named("queue"), named("group")];
  return resources.map((each) => {
    if (each.type === "group" && queues.has(each.name)) return { ...each, sharedKeys: keysOfQueue(each.name) };
    const group = each.type === "queue" && groups.get(each.name);
    if (!group) return each;
    return {
      ...each,
      sharedKeys: Object.entries(QUEUE_KEYS).flatMap(([field, key]) => (key in group.fields ? field : [])),
    };
  });
}

/** A policy that needs more brokers would reject the topics whose replicas have been limited. */
function relaxedPolicy(resource: Resource, brokers: number, warn: Warn): Resource {
  const { replicationFactor, configs } = policyOf(resource.name, resource.fields);
  if (Math.max(replicationFactor?.min ?? 1, configs?.["min.insync.replicas"]?.min ?? 1) <= brokers) return resource;
  warn(`the policy ${resource.name} only warns, because the cluster has ${countText(brokers, "broker")}`);
  return { ...resource, fields: { ...resource.fields, warnOnly: "true" } };
}

function limitReplicas(fields: Fields, brokers: number, warn: Warn): Fields {
  const excess = ["replicas", "min.insync.replicas"].filter((key) => Number(fields[key]) > brokers);
  if (excess.length > 0)
    warn(`replicas and min.insync.replicas are limited to the cluster's ${countText(brokers, "broker")}`);
  return { ...fields, ...Object.fromEntries(excess.map((key) => [key, String(brokers)])) };
}
