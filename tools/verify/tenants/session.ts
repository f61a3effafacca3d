// A user's connection to a cluster in this process, which sends any version of any API.
import { KafkaError } from "@moldau/base";
import { until } from "@moldau/e2e-support";
import { type CallName, type CallRequest, extensionCalls } from "@moldau/extensions";
import { ApiKey, apis, callTag, Reader, readResponseHeader } from "@moldau/protocol";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { temporaryFolder } from "../../support/suites";
import { Connection } from "../differential/connection";
import { plainLogin } from "../differential/login";
import { requestBytes } from "../differential/request";
import type { Answer } from "../differential/stage";

export const PASSWORD = "secret";
/** A member or transaction that is set up must not expire during a run. Unit: ms. */
export const LIFETIME_MS = 900_000;
/** A reassignment to this broker never ends. Only some clusters have it. */
export const STOPPED_BROKER_ID = 2;
/** Each run of probes has a new tenant, whose administrator must be in the listener's configuration. */
export const TENANT_NAMES = Array.from({ length: 30 }, (_, i) => `shop${100 + i}`);

const { COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR } = KafkaError;
const { CONCURRENT_TRANSACTIONS, LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER } = KafkaError;
const TRANSIENT: readonly number[] = [
  ...[COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR],
  ...[CONCURRENT_TRANSACTIONS, LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER],
];

/** All error codes in a response, at any depth. */
export function errorsIn(value: unknown): number[] {
  if (value === null || typeof value !== "object" || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([name, each]) =>
    /^(error|partitionError)Code$/.test(name) ? (each === 0 ? [] : [each as number]) : errorsIn(each),
  );
}

export class Session {
  readonly #connection: Connection;

  constructor(address: string, user: string) {
    this.#connection = new Connection(address, plainLogin(user, PASSWORD));
  }

  /** Repeats the request after an error that only depends on timing. Undefined if the version cannot express it. */
  async send(key: number, version: number, body: object): Promise<Answer> {
    const bytes = requestBytes(key, version, body, 1);
    if (bytes === undefined) return undefined;
    let response: unknown;
    const isSettled = async () => {
      const outcome = await this.#connection.send(bytes);
      if (!("frame" in outcome)) return Boolean((response = outcome));
      const reader = new Reader(outcome.frame);
      readResponseHeader(reader, key, version);
      response = apis.get(key)!.readResponse(reader, version);
      return !errorsIn(response).some((code) => TRANSIENT.includes(code));
    };
    await until(() => `${apis.get(key)!.name} v${version} settles: ${JSON.stringify(response)}`, isSettled, {
      intervalMs: 2,
    });
    return response;
  }

  /** Sends a request that must succeed, by default in the newest version. */
  async must(key: number, body: object, version = apis.get(key)!.versions.max): Promise<Answer> {
    const response: unknown = await this.send(key, version, body);
    if (response === undefined || "closed" in (response as object) || errorsIn(response).length > 0)
      throw new Error(`${apis.get(key)!.name} has failed: ${JSON.stringify(response)}`);
    return response;
  }

  call<Name extends CallName>(name: Name, request: CallRequest<Name>): Promise<Answer> {
    const carrier = ApiKey[extensionCalls[name].carriers[0] as keyof typeof ApiKey];
    return this.must(carrier, { unknownTags: [callTag(name, request)] });
  }

  close(): void {
    this.#connection.close();
  }
}

export class SecuredCluster {
  readonly admin: Session;
  readonly #sessions: Session[] = [];

  private constructor(
    private readonly cluster: TestCluster,
    readonly address: string,
  ) {
    this.admin = this.connect("admin");
  }

  static async start(tenants: readonly string[], { hasStoppedBroker = false } = {}): Promise<SecuredCluster> {
    const users = ["admin", ...tenants.map((name) => `${name}-admin`)].map((user) => `user_${user}="${PASSWORD}"`);
    const lifetimes = ["consumer", "share", "streams"].flatMap((type): [string, string][] => [
      [`group.${type}.session.timeout.ms`, `${LIFETIME_MS}`],
      [`group.${type}.max.session.timeout.ms`, `${LIFETIME_MS}`],
    ]);
    const config = {
      "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      "listener.name.plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required ${users.join(" ")};`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin;User:ANONYMOUS",
      "delegation.token.secret.key": "the secret of the tokens",
      "offsets.topic.num.partitions": "1",
      "offsets.topic.replication.factor": "1",
      "transaction.state.log.replication.factor": "1",
      "transaction.state.log.min.isr": "1",
      "share.coordinator.state.topic.replication.factor": "1",
      "share.coordinator.state.topic.min.isr": "1",
      "transaction.state.log.num.partitions": "1",
      "share.coordinator.state.topic.num.partitions": "1",
      "group.initial.rebalance.delay.ms": "0",
      "group.streams.initial.rebalance.delay.ms": "0",
      "group.streams.assignment.interval.ms": "0",
      "group.share.assignment.interval.ms": "0",
      ...Object.fromEntries(lifetimes),
    };
    const options = {
      config,
      direct: true,
      offsetsTopic: false,
      dataDir: hasStoppedBroker ? temporaryFolder("tenants") : undefined,
    };
    // The nodes share this process, and so cannot be stopped singly.
    if (hasStoppedBroker) await (await startCluster({ brokers: STOPPED_BROKER_ID, ...options })).stop();
    const started = await startCluster(options);
    const cluster = new SecuredCluster(started, started.bootstrap[0]!);
    await cluster.admin.must(ApiKey.FindCoordinator, { keyType: 0, coordinatorKeys: ["__first"] });
    // Errors have the producer id 0, so no target may get it.
    await cluster.admin.must(ApiKey.FindCoordinator, { keyType: 1, coordinatorKeys: ["__first"] });
    await cluster.admin.must(ApiKey.InitProducerId, { transactionalId: "__first", transactionTimeoutMs: LIFETIME_MS });
    return cluster;
  }

  /** Creates a tenant, and connects as its administrator. */
  async createTenant(name: string): Promise<Session> {
    await this.admin.call("tenants", { action: "create", name });
    await this.admin.call("tenants", { action: "assign", name, principal: `User:${name}-admin`, admin: true });
    return this.connect(`${name}-admin`);
  }

  connect(user: string): Session {
    return this.#sessions[this.#sessions.push(new Session(this.address, user)) - 1]!;
  }

  async stop(): Promise<void> {
    for (const session of this.#sessions) session.close();
    await this.cluster.stop();
  }
}
