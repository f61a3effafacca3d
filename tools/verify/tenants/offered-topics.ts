/**
 * The reader of offered topics must get the responses of a tenant that has these topics itself, with a DENY for each change. After
 * the revocation, the reference also has a DENY for reading. Both use the same connection throughout.
 */
import { ApiKey, apis, type TaggedField } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";
import { differencesOf } from "../differential/compare";
import type { Subject } from "./isolation";
import { batchOf, KINDS, populate, type Targets } from "./populate";
import { apiProbes, callProbes, type Probe } from "./probes";
import { SecuredCluster, type Session } from "./session";

const { WRITE, DELETE, ALTER, ALTER_CONFIGS, CREATE, ALL } = AclOperation;
const OWNER = "bank";
/** In the owner's records, which the reader gets, and in its offsets and incidents, which it must not. */
const SECRET = "canary";
const STEM = "view";

/**
 * These treat an alias as a name without a topic, so they differ from the reference. They must neither change nor show anything of
 * the owner.
 */
const WITHOUT_ALIASES = new Set<number>([
  ApiKey.CreateTopics,
  ApiKey.DeleteTopics,
  ApiKey.WriteTxnMarkers,
  ApiKey.DescribeLogDirs,
  ApiKey.ListConfigResources,
]);

type Transcript = { label: string; response: unknown }[];

interface Side {
  readonly tenant: string;
  readonly session: Session;
  readonly own: Targets;
}

export class OfferedTopics {
  /** The number of requests that readers have sent. */
  requests = 0;
  #pairs = 0;

  private constructor(
    private readonly cluster: SecuredCluster,
    private readonly owner: { session: Session; targets: Targets },
    private readonly ofCluster: Targets,
  ) {}

  /** `checks` is the number of calls of `check`, each of which needs new tenants. */
  static async start(checks: number): Promise<OfferedTopics> {
    const tenants = Array.from({ length: checks }, (_, pair) => tenantsOf(pair)).flat();
    const cluster = await SecuredCluster.start([OWNER, ...tenants]);
    const session = await cluster.createTenant(OWNER);
    const targets = await populate(session, { stem: "vault", user: `${OWNER}.bob`, secret: SECRET });
    const ofCluster = await populate(cluster.admin, { stem: "common", user: "bob", secret: SECRET });
    return new OfferedTopics(cluster, { session, targets }, ofCluster);
  }

  /** Returns where the reader's responses were wrong, and what it has changed or learned of the owner. */
  async check(subject: Subject): Promise<string[]> {
    const [readerName, referenceName] = tenantsOf(this.#pairs++);
    const before = await this.#ownersView();
    const sides = [await this.#reader(readerName), await this.#reference(referenceName)] as const;
    const [reader, reference] = sides;
    try {
      const findings = await this.#compare(subject, sides, "offered");
      for (const kind of KINDS) {
        const topic = this.owner.targets[kind].name;
        await this.owner.session.call("tenants", { action: "revoke", owner: OWNER, topic, reader: reader.tenant });
        await deny(this.cluster.admin, reference, reference.own[kind].name, [ALL]);
      }
      findings.push(...(await this.#compare(subject, sides, "revoked")));
      const changes = differencesOf(before, await this.#ownersView());
      return [...changes.map((change) => `the owner sees a change: ${JSON.stringify(change)}`), ...findings];
    } finally {
      for (const { session } of sides) session.close();
    }
  }

  stop(): Promise<void> {
    return this.cluster.stop();
  }

  async #compare(subject: Subject, [reader, reference]: readonly [Side, Side], phase: "offered" | "revoked") {
    const [actual, expected] = [await this.#play(subject, reader), await this.#play(subject, reference)];
    this.requests += actual.length;
    const isComparable = !WITHOUT_ALIASES.has(subject.key);
    return actual.flatMap(({ label, response }, at) => {
      const differences = isComparable ? differencesOf(expected[at]?.response, response) : [];
      const text = JSON.stringify(response, (field, value: unknown) =>
        field === "records" && phase === "offered" ? undefined : value,
      );
      // A response may repeat the owner's names from a request. The comparison finds those that do not come from one.
      const mayNameOwner = isComparable || label.includes("other tenant's");
      const leaks = text.includes(SECRET) || (!mayNameOwner && /bank\.|vault/.test(text));
      return [
        ...differences.map(
          ({ path, apache, moldau }) => `${path} is ${JSON.stringify(moldau)}, not ${JSON.stringify(apache)}`,
        ),
        ...(leaks ? [`the response has something of the owner: ${text.slice(0, 400)}`] : []),
      ].map((finding) => `${phase}, ${label}: ${finding}`);
    });
  }

  /** The other targets have the full names of the offered topics, and the ids of topics that are not offered. */
  async #play({ key, withCalls }: Subject, { tenant, session, own }: Side): Promise<Transcript> {
    const fullNames = KINDS.map((kind) => {
      const target = this.owner.targets[kind];
      return [kind, { ...target, name: `${OWNER}.${target.name}`, topicId: this.ofCluster[kind].topicId }];
    });
    const neighbourhood = { own, other: Object.fromEntries(fullNames) as Targets, cluster: this.ofCluster };
    const { min, max } = servedApis.get(key)!;
    const versions = Array.from({ length: max - min + 1 }, (_, i) => max - i);
    const probes: Probe[] = withCalls ? callProbes(key, max, neighbourhood) : apiProbes(key, versions, neighbourhood);
    const plain = normaliser(tenant, own);
    const transcript: Transcript = [];
    for (const { label, version, body } of probes.filter(({ label }) => /own |classic names(?! with)/.test(label))) {
      const response: unknown = await session.send(key, version, body);
      if (response !== undefined)
        transcript.push({ label: `${apis.get(key)!.name} ${label}`, response: plain(response) });
    }
    return transcript;
  }

  #reader(tenant: string): Promise<Side> {
    return this.#populated(tenant, async ({ session }, kind, name) => {
      const { name: topic, topicId } = this.owner.targets[kind];
      const offer = { owner: OWNER, topic, reader: tenant };
      await this.owner.session.call("tenants", { action: "offer", ...offer });
      await session.call("tenants", { action: "accept", name, ...offer });
      return topicId;
    });
  }

  #reference(tenant: string): Promise<Side> {
    return this.#populated(tenant, async (side, _kind, name) => {
      const created = { name, numPartitions: 1, replicationFactor: 1 };
      const { topicId } = (await side.session.must(ApiKey.CreateTopics, { topics: [created] })).topics[0];
      const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf(SECRET) }] }];
      await side.session.must(ApiKey.Produce, { acks: -1, timeoutMs: 30_000, topicData });
      await deny(this.cluster.admin, side, name, [WRITE, DELETE, ALTER, ALTER_CONFIGS, CREATE]);
      return topicId as string;
    });
  }

  /** Populates a new tenant, with the topics that `provide` fills and returns the ids of. Nothing else writes to them. */
  async #populated(
    tenant: string,
    provide: (side: Omit<Side, "own">, kind: keyof Targets, name: string) => Promise<string>,
  ): Promise<Side> {
    const session = await this.cluster.createTenant(tenant);
    const must = session.must.bind(session);
    const ids = new Map<string, string>();
    for (const kind of KINDS) ids.set(`${STEM}-${kind}`, await provide({ tenant, session }, kind, `${STEM}-${kind}`));
    const reading = {
      call: session.call.bind(session),
      send: session.send.bind(session),
      async must(key: number, body: { topics?: { name: string }[] }, version?: number) {
        const topicId = key === ApiKey.CreateTopics ? ids.get(body.topics![0]!.name) : undefined;
        if (topicId !== undefined) return { topics: [{ topicId }] };
        return key === ApiKey.Produce || key === ApiKey.AddPartitionsToTxn ? {} : must(key, body, version);
      },
    };
    const own = await populate(reading as unknown as Session, { stem: STEM, user: `${tenant}.bob`, secret: "own" });
    return { tenant, session, own };
  }

  /** The readers' groups and transactions must not appear in it. */
  async #ownersView(): Promise<unknown> {
    const { session, targets } = this.owner;
    const names = KINDS.map((kind) => targets[kind].name);
    const read = (key: number, body: object) => session.send(key, servedApis.get(key)!.max, body) as Promise<unknown>;
    const offsetsAt = (timestamp: number) => ({
      replicaId: -1,
      topics: names.map((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp }] })),
    });
    const resources = names.map((resourceName) => ({ resourceType: 2, resourceName, configurationKeys: null }));
    return normaliser(
      OWNER,
      targets,
    )({
      topics: await read(ApiKey.Metadata, { topics: null }),
      starts: await read(ApiKey.ListOffsets, offsetsAt(-2)),
      ends: await read(ApiKey.ListOffsets, offsetsAt(-1)),
      configs: await read(ApiKey.DescribeConfigs, { resources }),
      groups: await read(ApiKey.ListGroups, {}),
      offsets: await read(ApiKey.OffsetFetch, { groups: names.map((groupId) => ({ groupId, topics: null })) }),
      shareOffsets: await read(ApiKey.DescribeShareGroupOffsets, {
        groups: names.map((groupId) => ({ groupId, topics: null })),
      }),
      transactions: await read(ApiKey.ListTransactions, {}),
      workloads: (await session.call("workloads", { action: "describe" })) as unknown,
    });
  }
}

function tenantsOf(pair: number): [reader: string, reference: string] {
  return [`reads${100 + pair}`, `holds${100 + pair}`];
}

/** Only the cluster's administrator can deny something to a tenant's administrator. */
async function deny(admin: Session, { tenant }: Pick<Side, "tenant">, topic: string, operations: readonly number[]) {
  const resourceName = `${tenant}.${topic}`;
  const acl = { resourceType: 2, resourceName, resourcePatternType: 3, host: "*", permissionType: 2 };
  const creations = operations.map((operation) => ({ ...acl, operation, principal: `User:${tenant}-admin` }));
  await admin.must(ApiKey.CreateAcls, { creations });
}

/** These differ between two tenants of any cluster. */
const VARIABLE = /^(sessionId|stateEpoch|owner|rate|lagSeconds|(changed|took|startedAt|transactionStartTime)Ms)$/;
const GENERATED_ID = /differential-[\w-]{22,36}|(?<![\w-])[\w-]{21}[AQgw](?![\w-])/g;

function normaliser(tenant: string, own: Targets): (response: unknown) => unknown {
  const labels = new Map<string, string>(KINDS.map((kind) => [own[kind].topicId, `the id of the ${kind} topic`]));
  const plain = (value: unknown, field = ""): unknown => {
    if (VARIABLE.test(field)) return Boolean(value);
    if (field === "producerId") return value !== -1;
    if (typeof value === "string")
      return labels.get(value) ?? value.replaceAll(tenant, "TENANT").replace(GENERATED_ID, "an id");
    if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1");
    if (field === "unknownTags")
      return (value as TaggedField[]).map(({ data }) => plain(JSON.parse(Buffer.from(data).toString())));
    if (Array.isArray(value)) return value.map((each) => plain(each));
    if (value === null || typeof value !== "object") return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each, name)]));
  };
  return plain;
}
