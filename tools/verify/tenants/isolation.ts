/**
 * A tenant must get the responses of a cluster in which it is alone, and must change nothing outside itself. For most APIs the
 * reference is a super user in a cluster without tenants, so the comparison shares no code with the mapping.
 */
import { KafkaError } from "@moldau/base";
import { ApiKey, apis, type TaggedField } from "@moldau/protocol";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";
import { differencesOf } from "../differential/compare";
import { KINDS, populate, type Target, type Targets } from "./populate";
import { apiProbes, callProbes, type Neighbourhood } from "./probes";
import { hasFullQuotation, withQuotations } from "./quotations";
import { playScenario, type Scene, startReassignment } from "./scenarios";
import { errorsIn, SecuredCluster, type Session, TENANT_NAMES } from "./session";

/** One API with its own fields, or with the extension calls that it carries. */
export interface Subject {
  readonly key: number;
  readonly withCalls: boolean;
}

type Transcript = { label: string; response: unknown }[];

/** Where a subject is played. */
type Place = Omit<Scene, "own" | "session" | "probe">;

const named = (names: string) => new Set(names.split(" ").map((name) => ApiKey[name as keyof typeof ApiKey] as number));

/** These affect the whole cluster, so each response must be a denial. */
const CLUSTER_WIDE = named(
  "AlterReplicaLogDirs ElectLeaders AlterPartitionReassignments DescribeQuorum UpdateFeatures UnregisterBroker AddRaftVoter " +
    "RemoveRaftVoter InitializeShareGroupState WriteShareGroupState DeleteShareGroupState ReadShareGroupStateSummary UnregisterController",
);
/** A tenant may do less with these than a super user, so the reference is a tenant without neighbours. */
const RESTRICTED = named(
  "AddPartitionsToTxn DescribeAcls CreateAcls DeleteAcls DescribeConfigs AlterConfigs IncrementalAlterConfigs DescribeLogDirs " +
    "CreateDelegationToken DescribeDelegationToken DescribeClientQuotas AlterClientQuotas DescribeUserScramCredentials " +
    "AlterUserScramCredentials ListConfigResources ReadShareGroupState",
);
/** Their messages quote users, whose names are not mapped. */
const WITHOUT_TOPICS_IN_MESSAGES = named(
  "SaslAuthenticate DescribeAcls CreateAcls DeleteAcls DescribeClientQuotas AlterClientQuotas DescribeUserScramCredentials " +
    "AlterUserScramCredentials",
);
const OWN = { stem: "vault", secret: "own" };
const AFTERWARDS = "the state afterwards";
const SECRET = "canary";

export class Isolation {
  /** The number of requests that tenants have sent beside their neighbours. */
  requests = 0;
  #shared: Awaited<ReturnType<typeof startShared>> | undefined;
  readonly #expected = new Map<string, Transcript>();

  /** Plays the subject in the reference cluster, once. */
  async prepare(subject: Subject): Promise<void> {
    await this.#expect(subject);
    const shape = shapeFor(subject);
    if (this.#shared?.unusedNames.length === 0 || this.#shared?.hasStoppedBroker !== shape.hasStoppedBroker)
      await this.stop();
    this.#shared ??= await startShared(shape);
  }

  /** Returns what the tenant has read, changed or learned, or where its responses were wrong. */
  async check(subject: Subject): Promise<string[]> {
    await this.prepare(subject);
    const expected = await this.#expect(subject);
    const { cluster, other, ofCluster, state, unusedNames } = this.#shared!;
    const tenant = unusedNames.shift()!;
    const session = await cluster.createTenant(tenant);
    // An omission may already break the requests that prepare the tenant.
    const place = { tenant, other, cluster: ofCluster, admin: cluster.admin, prefix: `${tenant}.` };
    const quotesNames =
      !subject.withCalls && !WITHOUT_TOPICS_IN_MESSAGES.has(subject.key) && !CLUSTER_WIDE.has(subject.key);
    const quoted: Transcript = [];
    const actual = await play(session, subject, place, quotesNames ? quoted : undefined)
      .catch((error: Error): Transcript => [{ label: "the preparation", response: error.message }])
      .finally(() => session.close());
    this.requests += actual.length;
    const findings = actual.flatMap(({ label, response }, at) => [
      ...differencesOf(expected[at]?.response, response).map(
        ({ path, apache, moldau }) => `${label}: ${path} is ${JSON.stringify(moldau)}, not ${JSON.stringify(apache)}`,
      ),
      ...(JSON.stringify(response).includes(SECRET) ? [`${label}: the response has a secret`] : []),
      ...(CLUSTER_WIDE.has(subject.key) && label !== AFTERWARDS && !isDenial(response)
        ? [`${label}: it is not denied`]
        : []),
    ]);
    for (const { label, response } of quoted)
      if (hasFullQuotation(response)) findings.push(`${label}: a message that quotes a name keeps the prefix`);
    const changes = differencesOf(state, await stateOutside(cluster.admin).catch((error: Error) => error.message));
    if (changes.length > 0) await this.stop();
    return [...changes.map((change) => `changed outside the tenant: ${JSON.stringify(change)}`), ...findings];
  }

  async stop(): Promise<void> {
    await this.#shared?.cluster.stop();
    this.#shared = undefined;
  }

  async #expect(subject: Subject): Promise<Transcript> {
    const id = JSON.stringify(subject);
    if (this.#expected.has(id)) return this.#expected.get(id)!;
    const tenant = "shop000";
    const cluster = await SecuredCluster.start([tenant], shapeFor(subject));
    try {
      const needsTenant = subject.withCalls || RESTRICTED.has(subject.key) || CLUSTER_WIDE.has(subject.key);
      const session = needsTenant ? await cluster.createTenant(tenant) : cluster.admin;
      const absent = { other: absentTargets("bank.vault", "bank.bob", 1), cluster: absentTargets("common", "bob", 2) };
      const place = { tenant, admin: cluster.admin, prefix: needsTenant ? `${tenant}.` : "", ...absent };
      this.#expected.set(id, await play(session, subject, place));
      return this.#expected.get(id)!;
    } finally {
      await cluster.stop();
    }
  }
}

const shapeFor = ({ key }: Subject) => ({ hasStoppedBroker: key === ApiKey.ListPartitionReassignments });

function isDenial(response: unknown): boolean {
  const codes = errorsIn(response);
  // Version 0 of ElectLeaders has errors only for the partitions that a request names.
  const isEmpty = (response as { replicaElectionResults?: unknown[] }).replicaElectionResults?.length === 0;
  return (codes.length > 0 || isEmpty) && codes.every((code) => code === KafkaError.CLUSTER_AUTHORIZATION_FAILED);
}

/** The other tenant uses the same names as each tenant that is tested. */
async function startShared(shape: { hasStoppedBroker: boolean }) {
  const cluster = await SecuredCluster.start(["bank", ...TENANT_NAMES], shape);
  const ofBank = await populate(await cluster.createTenant("bank"), { ...OWN, user: "bank.bob", secret: SECRET });
  const other = mapTargets((kind) => ({ ...ofBank[kind], name: `bank.${ofBank[kind].name}` }));
  const ofCluster = await populate(cluster.admin, { stem: "common", user: "bob", secret: SECRET });
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: SECRET }];
  await cluster.admin.must(ApiKey.OffsetCommit, {
    groupId: "",
    topics: [{ topicId: ofCluster.classic.topicId, partitions }],
  });
  // A token's renewers can read its password.
  const renewers = TENANT_NAMES.map((name) => ({ principalType: "User", principalName: `${name}-admin` }));
  await cluster.admin.must(ApiKey.CreateDelegationToken, { renewers });
  const subscription = { resourceType: 16, resourceName: SECRET, configs: [{ name: "interval.ms", value: "9000" }] };
  await cluster.admin.must(ApiKey.IncrementalAlterConfigs, { resources: [subscription] });
  const policy = { name: SECRET, tenant: "bank", warnOnly: true, partitions: { min: 2 } };
  await cluster.admin.call("policies", { action: "set", policy });
  if (shape.hasStoppedBroker) await startReassignment(cluster.admin, other.classic.name);
  const state = await stateOutside(cluster.admin);
  return { cluster, other, ofCluster, state, unusedNames: [...TENANT_NAMES], ...shape };
}

function mapTargets(targetOf: (kind: keyof Targets, at: number) => Target): Targets {
  return Object.fromEntries(KINDS.map((kind, at) => [kind, targetOf(kind, at)])) as Targets;
}

function absentTargets(stem: string, user: string, owner: number): Targets {
  return mapTargets((kind, at) => ({
    name: `${stem}-${kind}`,
    topicId: Buffer.alloc(16, 10 * owner + at).toString("base64url"),
    memberId: kind === "classic" ? `a member id with more than 36 characters, ${owner}` : "bWVtYmVyIG9mIGEgZ3JvdX",
    epoch: 1,
    producerId: 1_000_000 * owner + at,
    fetchSessionId: 10 * owner + at,
    user,
  }));
}

/** With `quoted`, the requests with the tenant's own names are repeated while each message quotes a name. */
async function play(
  session: Session,
  { key, withCalls }: Subject,
  { tenant, admin, prefix, ...neighbours }: Place,
  quoted?: Transcript,
): Promise<Transcript> {
  const own = await populate(session, { ...OWN, user: `${tenant}.bob` });
  const neighbourhood = { own, ...neighbours };
  const { min, max } = servedApis.get(key)!;
  const versions = Array.from({ length: max - min + 1 }, (_, i) => max - i);
  const probes = withCalls ? callProbes(key, max, neighbourhood) : apiProbes(key, versions, neighbourhood);
  const plain = normaliser(tenant, neighbourhood);
  // The generated probes may delete the tenant's topics.
  const ofScenario = await playScenario({ key, withCalls }, { session, admin, tenant, prefix, ...neighbourhood });
  const transcript: Transcript = ofScenario.map(({ label, response }) => ({ label, response: plain(response) }));
  for (const { label, version, body } of probes) {
    const response: unknown = await session.send(key, version, body);
    if (response !== undefined)
      transcript.push({ label: `${apis.get(key)!.name} ${label}`, response: plain(response) });
  }
  // What the requests have stored shows only in the responses of other APIs.
  transcript.push({
    label: AFTERWARDS,
    response: plain(await stateOf(session, () => true, { isBrief: true })),
  });
  if (quoted === undefined) return transcript;
  const again = [...ofScenario, ...probes.filter(({ label }) => /own \w+ names, variant 0/.test(label))];
  await withQuotations(key, async () => {
    for (const { label, version, body } of again)
      quoted.push({ label, response: (await session.send(key, version, body)) ?? null });
  });
  return transcript;
}

/** These differ between two runs on any cluster. */
const VARIABLE =
  /^(port|clusterId|logDir|hmac|sessionId|stateEpoch|endpointInformationEpoch|finalizedFeaturesEpoch|clientInstanceId|owner|rate|lagSeconds|(issue|expiry|max)Timestamp(Ms)?|(changed|took|startedAt|transactionStartTime)Ms)$/;
const GENERATED_ID = /differential-[\w-]{22,36}|(?<![\w-])[\w-]{21}[AQgw](?![\w-])/g;

/** Replaces ids by their owners' labels, or by their order of appearance, and omits Kafka's internal topics. */
function normaliser(tenant: string, neighbourhood: Neighbourhood): (response: unknown) => unknown {
  const labels = new Map<unknown, string>();
  for (const [owner, targets] of Object.entries(neighbourhood)) {
    for (const kind of KINDS) {
      const { topicId, producerId } = targets[kind];
      labels.set(topicId, `${owner} ${kind} topic`).set(producerId, `${owner} ${kind} producer`);
    }
    labels.set(targets.classic.memberId, `${owner} member`);
  }
  const labelOf = (id: unknown) => labels.get(id) ?? labels.set(id, `id ${labels.size}`).get(id)!;
  const plain = (value: unknown, field = ""): unknown => {
    if (VARIABLE.test(field)) return Boolean(value);
    if (field === "producerId" && value !== -1) return labelOf(value);
    if (typeof value === "string")
      return labels.get(value) ?? value.replaceAll(tenant, "TENANT").replace(GENERATED_ID, labelOf);
    if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1");
    if (field === "unknownTags") return (value as TaggedField[]).map(({ data }) => plain(parsed(data)));
    if (Array.isArray(value)) return value.filter((each) => !nameOf(each).startsWith("__")).map((each) => plain(each));
    if (value === null || typeof value !== "object") return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each, name)]));
  };
  return plain;
}

const parsed = (data: Uint8Array): unknown => JSON.parse(Buffer.from(data).toString());

function nameOf(entry: unknown): string {
  const { name, topic, resourceName, groupId, transactionalId } = (entry ?? {}) as Record<string, string | undefined>;
  return name ?? topic ?? resourceName ?? groupId ?? transactionalId ?? "";
}

/** Everything but the tenants that are tested, as the cluster's administrator sees it. */
function stateOutside(admin: Session): Promise<unknown> {
  return stateOf(admin, (entry) => !/shop\d{3}|"name":"__/.test(JSON.stringify(entry)), { isBrief: false });
}

/** `isBrief` omits what only the cluster's administrator can read. */
async function stateOf(session: Session, includes: (entry: unknown) => boolean, { isBrief }: { isBrief: boolean }) {
  const read = async (api: keyof typeof ApiKey, body: object, list: string): Promise<unknown[]> => {
    const response = await session.send(ApiKey[api], servedApis.get(ApiKey[api])!.max, body);
    return (response[list] as unknown[]).filter(includes);
  };
  const listed = async (...asked: Parameters<typeof read>) => (await read(...asked)).map(nameOf).sort();
  const topics = (await listed("Metadata", { topics: null }, "topics")).filter((name) => !name.startsWith("__"));
  const groupIds = await listed("ListGroups", {}, "groups");
  const transactionalIds = await listed("ListTransactions", {}, "transactionStates");
  const offsetsAt = (timestamp: number) => ({
    replicaId: -1,
    topics: topics.map((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp }] })),
  });
  const groups = groupIds.map((groupId) => ({ groupId, topics: null }));
  const resources = [
    ...topics.map((resourceName) => ({ resourceType: 2, resourceName, configurationKeys: ["retention.ms"] })),
    ...groupIds.map((resourceName) => ({
      resourceType: 32,
      resourceName,
      configurationKeys: isBrief ? ["errors.deadletterqueue.topic.name"] : null,
    })),
  ];
  const state = {
    topics: await read("Metadata", { topics: topics.map((name) => ({ name })) }, "topics"),
    starts: await read("ListOffsets", offsetsAt(-2), "topics"),
    ends: await read("ListOffsets", offsetsAt(-1), "topics"),
    configs: await read("DescribeConfigs", { resources }, "results"),
    classic: await read("DescribeGroups", { groups: groupIds }, "groups"),
    consumer: await read("ConsumerGroupDescribe", { groupIds }, "groups"),
    share: await read("ShareGroupDescribe", { groupIds }, "groups"),
    streams: await read("StreamsGroupDescribe", { groupIds }, "groups"),
    offsets: await read("OffsetFetch", { groups }, "groups"),
    shareOffsets: await read("DescribeShareGroupOffsets", { groups }, "groups"),
    transactions: await read("DescribeTransactions", { transactionalIds }, "transactionStates"),
  };
  if (isBrief) return state;
  const anyAcl = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  const noNames = { resourceNameFilter: null, principalFilter: null, hostFilter: null };
  const ofNodes = [4, 8].map((resourceType) => ({ resourceType, resourceName: "1", configurationKeys: null }));
  const called = async (...call: Parameters<Session["call"]>) =>
    Object.values(parsed((await session.call(...call)).unknownTags[0].data) as object)
      .flat()
      .filter(includes);
  return {
    ...state,
    nodes: await read("DescribeConfigs", { resources: ofNodes }, "results"),
    configured: await read("ListConfigResources", {}, "configResources"),
    acls: await read("DescribeAcls", { ...anyAcl, ...noNames }, "resources"),
    quotas: await read("DescribeClientQuotas", {}, "entries"),
    users: await read("DescribeUserScramCredentials", { users: null, withIds: true }, "results"),
    tokens: await read("DescribeDelegationToken", { owners: null }, "tokens"),
    workloads: await called("workloads", { action: "describe" }),
    // The nodes report the usage with a delay.
    tenants: (await called("tenants", { action: "describe", name: "bank" })).map((each) => ({
      ...(each as object),
      usage: null,
    })),
  };
}
