/**
 * Sends each route of the schema registry as a tenant, with its own subjects and ids, and with those of another tenant and of the
 * cluster. The reference is a registry that serves no tenants, and in which those others do not exist.
 */
import { type Admin, type ClientOptions, createAdmin } from "@moldau/client";
import { callerOf } from "@moldau/e2e-support";
import { type RunningRegistry, startRegistry } from "@moldau/schema-registry";
import { registryRoutes, topicRoutes } from "../../../libs/services/schema-registry/src/routes";
import { SharedTopics } from "../../../libs/services/schema-registry/src/tenants/shared-topics";
import { TenantStores } from "../../../libs/services/schema-registry/src/tenants/tenant-stores";
import { CallerPermissions } from "../../../libs/services/kit/src/permission-cache";
import { differencesOf } from "../differential/compare";
import { PASSWORD, SecuredCluster, TENANT_NAMES } from "./session";

const SECRET = "canary";
const MARK = "own";
const KEKS = "/dek-registry/v1/keks";

type Send = (method: string, path: string, body?: object) => Promise<{ status: number; body: unknown }>;

/** The values for the parameters of a path. */
interface Aim {
  readonly topic: string;
  readonly id: number;
  readonly guid: string;
  readonly name: string;
}

const schemaOf = (doc: string) => JSON.stringify({ type: "record", name: "Order", doc, fields: [] });
const kekOf = (name: string, doc: string) => ({ name, kmsType: "local", kmsKeyId: doc });

/** Gives a user something of every kind. All users have the topic `orders`, and one topic that the others lack. */
async function populate(send: Send, { topic, mark, id }: { topic: string; mark: string; id: number }): Promise<Aim> {
  const must = async (...request: Parameters<Send>) => {
    const { status, body } = await send(...request);
    if (status >= 300) throw new Error(`${request[0]} ${request[1]}: ${JSON.stringify(body)}`);
    return body as { guid: string };
  };
  // Imports make the ids equal in both registries, and let the id 1 collide.
  await must("PUT", "/mode?force=true", { mode: "IMPORT" });
  await must("POST", "/subjects/orders-value/versions", { id: 1, schema: schemaOf(mark) });
  const { guid } = await must("POST", `/subjects/${topic}-value/versions`, { id, schema: schemaOf(`${mark} 2`) });
  await must("PUT", "/mode", { mode: "READWRITE" });
  await must("PUT", `/config/:.${mark}:`, { compatibility: "FULL" });
  await must("PUT", `/config/${topic}-value`, { compatibilityGroup: mark });
  await must("POST", KEKS, kekOf(topic, mark));
  await must("POST", `${KEKS}/${topic}/deks`, { subject: `${topic}-value`, encryptedKeyMaterial: mark });
  const associations = [{ subject: `${topic}-value`, lifecycle: "WEAK" }];
  await must("POST", "/associations", {
    resourceName: topic,
    resourceNamespace: mark,
    resourceId: topic,
    associations,
  });
  return { topic, id, guid, name: topic };
}

function requestsFor({ topic, id, guid, name }: Aim, { withTopics }: { withTopics: boolean }) {
  const subject = `${topic}-value`;
  const values: Record<string, unknown> = { topic, subject, id, guid, name, version: 1, resource: name, context: "." };
  const association = { resourceName: topic, resourceNamespace: "-", resourceId: name, associations: [{ subject }] };
  const references = [{ name: "Used", subject, version: 1 }];
  const bodyFor = (path: string): object => {
    if (path.includes("::")) return { requests: [association] };
    if (path.includes("/associations")) return association;
    if (path.includes(KEKS)) return { subject, encryptedKeyMaterial: MARK, ...kekOf(name, MARK) };
    return { schema: schemaOf(`${MARK} 2`), references, compatibility: "NONE", mode: "READWRITE" };
  };
  const routes = withTopics ? topicRoutes : registryRoutes;
  const rank = ({ method }: { method: string }) => ["GET", "POST", "PUT", "DELETE"].indexOf(method);
  return routes
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ method, path }) => {
      const filled = path.replace(/(?<=\/):(\w+)/g, (_, key: string) =>
        key === "context" ? ":.:" : String(values[key]),
      );
      const body = method === "POST" || method === "PUT" ? bodyFor(path) : undefined;
      return { method, path: `${filled.replace("::", ":")}?subject=${subject}&deleted=true`, body };
    });
}

export class RegistryIsolation {
  /** The number of requests that tenants have sent beside their neighbours. */
  requests = 0;
  #stage: Awaited<ReturnType<typeof startStage>> | undefined;

  async prepare(): Promise<void> {
    this.#stage ??= await startStage();
  }

  /** Returns what the tenant has read or changed, or where its responses were wrong. */
  async check(): Promise<string[]> {
    await this.prepare();
    const { cluster, registry, aims, expected, state, stateOutside, unusedNames } = this.#stage!;
    const tenant = unusedNames.shift()!;
    (await cluster.createTenant(tenant)).close();
    const actual = await play(senderOf(registry, `${tenant}-admin`), aims, { hasTopicRoutes: true }).catch(
      (error: Error) => [{ label: "the preparation", response: error.message }],
    );
    this.requests += actual.length;
    const findings = actual.flatMap(({ label, response }, at) => [
      ...differencesOf(expected[at]?.response, response).map((each) => `${label}: ${JSON.stringify(each)}`),
      ...(JSON.stringify(response).includes(SECRET) ? [`${label}: the response has a secret`] : []),
    ]);
    const changes = differencesOf(state, await stateOutside());
    if (changes.length > 0) await this.stop();
    return [...changes.map((change) => `changed outside the tenant: ${JSON.stringify(change)}`), ...findings];
  }

  async stop(): Promise<void> {
    const stage = this.#stage;
    this.#stage = undefined;
    await stage?.registry.close();
    await stage?.admin.close();
    await stage?.cluster.stop();
  }
}

function senderOf({ url }: RunningRegistry, user: string): Send {
  const call = callerOf(url, { auth: `${user}:${PASSWORD}` });
  return (method, path, body) => call(`${method as "GET"} /${path.slice(1)}`, body);
}

async function startStage() {
  const cluster = await SecuredCluster.start(["bank", ...TENANT_NAMES]);
  const sasl = { mechanism: "PLAIN", username: "admin", password: PASSWORD } as const;
  const client: ClientOptions = { bootstrap: [cluster.address], sasl };
  const listener = { client, host: "127.0.0.1", port: 0 };
  const registry = await startRegistry({ servesTenants: true, ...listener });
  (await cluster.createTenant("bank")).close();
  const ofBank = await populate(senderOf(registry, "bank-admin"), { topic: "vault", mark: SECRET, id: 20 });
  const ofCluster = await populate(senderOf(registry, "admin"), { topic: "common", mark: SECRET, id: 30 });
  const aims = [
    ofBank,
    { ...ofBank, topic: "bank.vault" },
    { ...ofBank, topic: "bank.vault~orders", id: 1 },
    ofCluster,
  ];

  const reference = await startRegistry({ topic: "_alone", keyTopic: "_alone_keys", groupId: "alone", ...listener });
  const expected = await play(senderOf(reference, "admin"), aims, { hasTopicRoutes: false }).finally(() =>
    reference.close(),
  );
  const admin = createAdmin(client);
  const stateOutside = () => endOffsets(admin);
  return {
    cluster,
    registry,
    admin,
    aims,
    expected,
    stateOutside,
    state: await stateOutside(),
    unusedNames: [...TENANT_NAMES],
  };
}

async function endOffsets(admin: Admin): Promise<unknown> {
  const topics = ["", "bank."].flatMap((prefix) => [`${prefix}_schemas`, `${prefix}_dek_registry_keys`]);
  const partitions = topics.map((topic) => ({ topic, partition: 0 }));
  return Object.fromEntries(await admin.listOffsets(partitions, "latest"));
}

/** The tenant's own subjects come last, because requests delete them. The reference gets /topics/NAME/PATH as /PATH. */
async function play(send: Send, neighbours: readonly Aim[], { hasTopicRoutes }: { hasTopicRoutes: boolean }) {
  const own = await populate(send, { topic: "items", mark: MARK, id: 10 });
  // With this id, new ids continue in the same way in both registries.
  await send("PUT", "/mode/last", { mode: "IMPORT" });
  await send("POST", "/subjects/last/versions", { id: 5_000_000, schema: '"int"' });
  const transcript: { label: string; response: unknown }[] = [];
  for (const aim of [...neighbours, { ...own, topic: "orders", id: 1 }, own]) {
    for (const { method, path, body } of [true, false].flatMap((withTopics) => requestsFor(aim, { withTopics }))) {
      const sent = hasTopicRoutes ? path : path.replace(/^\/topics\/[^/]+/, "");
      const { status, body: result } = await send(method, sent, body);
      const isAssociation = path.includes("/associations") || path.includes("/schemas?");
      const variable = ["ts", "createTs", "updateTs", "schema-registry-cluster", ...(isAssociation ? ["guid"] : [])];
      const text = JSON.stringify({ status, result }, (key, value: unknown) => (variable.includes(key) ? "" : value));
      transcript.push({ label: `${method} ${path}`, response: JSON.parse(text) });
    }
  }
  return transcript;
}

function replacing<Target extends object>(
  target: Target,
  change: (original: Target) => Partial<Target>,
): () => () => void {
  return () => {
    const descriptors = Object.getOwnPropertyDescriptors(target);
    Object.assign(target, change(Object.defineProperties({}, descriptors) as Target));
    return () => void Object.defineProperties(target, descriptors);
  };
}

/** Each is a way in which the registry could confuse tenants. It runs in this process. */
export function registryOmissions(): { title: string; plant: () => () => void }[] {
  const vault = { name: "vault", topic: "vault", ownerPrefix: "bank.", isOffered: true };
  return [
    {
      title: "the caller's tenant is ignored",
      plant: replacing(CallerPermissions.prototype, () => ({ tenant: () => Promise.resolve(undefined) })),
    },
    {
      title: "two tenants get one store",
      plant: replacing(TenantStores.prototype, (original) => ({
        lease(this: TenantStores) {
          const lease = original.lease.call(this);
          return { ...lease, storeOf: () => lease.storeOf("bank.") };
        },
      })),
    },
    {
      title: "a topic that nobody has offered is shared",
      plant: replacing(SharedTopics.prototype, () => ({ aliasesOf: () => Promise.resolve([vault]) })),
    },
    {
      title: "a tenant's user can use full names",
      plant: replacing(SharedTopics.prototype, () => ({
        aliasesOf: () => Promise.resolve([{ ...vault, name: "bank.vault" }]),
      })),
    },
  ];
}
