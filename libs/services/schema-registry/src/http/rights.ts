// Kafka's ACLs have no resource type for subjects, so a subject has the rights of its topic. The cluster is asked with the caller's own login
// (KIP-430): super users, prefixes and any authorizer apply as they do for records, and the registry needs no right to read ACLs.
import { KafkaError } from "@moldau/base";
import { type AclOperation, createAdmin, KafkaClientError } from "@moldau/client";
import { type Caller, HttpError } from "@moldau/services-kit";
import { Code, isContext } from "@moldau/schemas";

/** Stands for the cluster; so does any other context. */
export const WHOLE_REGISTRY = "";

export interface Rights {
  /** Rejects with 40301 unless the caller has the right on all of them. */
  require(operation: AclOperation, subjects: readonly string[]): Promise<void>;
  /** Those whose subject the caller may describe. */
  visible<Item extends string | { readonly subject: string }>(items: readonly Item[]): Promise<readonly Item[]>;
}

export const allRights: Rights = { require: () => Promise.resolve(), visible: (items) => Promise.resolve(items) };

/** How long the cluster's answers are believed. */
const VALID_MS = 5_000;
const CALLERS_MAX = 1_000;
/** Of the names that are remembered for all callers together. Unit: characters. */
const REMEMBERED_LENGTH_MAX = 8_000_000;

const topicOf = (subject: string): string =>
  isContext(subject) ? WHOLE_REGISTRY : subject.replace(/(?<=.)-(?:key|value)$/, "");

export class ClusterRights {
  private readonly callers = new Map<string, CallerRights>();
  private untilMs = 0;
  private rememberedLength = 0;

  of(caller: Caller): Rights {
    const nowMs = performance.now();
    if (nowMs > this.untilMs || this.callers.size >= CALLERS_MAX || this.rememberedLength > REMEMBERED_LENGTH_MAX) {
      this.callers.clear();
      this.rememberedLength = 0;
      this.untilMs = nowMs + VALID_MS;
    }
    const rights =
      this.callers.get(caller.key) ?? new CallerRights(caller, (topic) => (this.rememberedLength += topic.length));
    this.callers.set(caller.key, rights);
    return rights;
  }
}

class CallerRights implements Rights {
  private readonly known = new Map<string, readonly AclOperation[]>();
  private readonly wanted = new Set<string>();
  private asking: Promise<unknown> = Promise.resolve();
  private next: Promise<void> | undefined;

  constructor(
    private readonly caller: Caller,
    private readonly onRemembered: (topic: string) => void,
  ) {}

  async require(operation: AclOperation, subjects: readonly string[]): Promise<void> {
    const topics = subjects.map(topicOf);
    await this.learn(topics);
    const denied = topics.find((topic) => !this.may(operation, topic));
    if (denied === undefined) return;
    const resource = denied === WHOLE_REGISTRY ? "the cluster" : `the topic ${denied}`;
    // Without the right to describe a resource, the cluster tells none of the others.
    const needed = operation === "alter-configs" ? "rights describe and alter-configs" : `right ${operation}`;
    throw new HttpError(Code.forbidden, `${this.caller.principal} needs the ${needed} on ${resource}`);
  }

  async visible<Item extends string | { readonly subject: string }>(items: readonly Item[]): Promise<Item[]> {
    const topics = items.map((item) => topicOf(typeof item === "string" ? item : item.subject));
    await this.learn(topics);
    return items.filter((_, i) => this.may("describe", topics[i]!));
  }

  private may(operation: AclOperation, topic: string): boolean {
    return this.known.get(topic)?.includes(operation) ?? false;
  }

  /** One connection at a time asks for everything that the caller's requests wait for. */
  private async learn(topics: readonly string[]): Promise<void> {
    const unknown = topics.filter((topic) => !this.known.has(topic));
    if (unknown.length === 0) return;
    for (const topic of unknown) this.wanted.add(topic);
    this.next ??= this.asking.then(() => this.ask());
    this.asking = this.next.catch(() => undefined);
    await this.next;
  }

  private async ask(): Promise<void> {
    const topics = [...this.wanted].filter((topic) => !this.known.has(topic));
    this.wanted.clear();
    this.next = undefined;
    if (topics.length === 0) return;
    const admin = createAdmin(this.caller.client);
    try {
      const reported = await admin.authorizedOperations(topics.filter((topic) => topic !== WHOLE_REGISTRY));
      for (const topic of topics) {
        this.known.set(topic, reported.topics.get(topic) ?? []);
        this.onRemembered(topic);
      }
      this.known.set(WHOLE_REGISTRY, reported.cluster);
    } catch (error) {
      const isRefused = error instanceof KafkaClientError && error.code === KafkaError.SASL_AUTHENTICATION_FAILED;
      throw new HttpError(
        isRefused ? 40101 : 503,
        `the cluster does not tell the caller's rights: ${(error as Error).message}`,
      );
    } finally {
      await admin.close();
    }
  }
}
