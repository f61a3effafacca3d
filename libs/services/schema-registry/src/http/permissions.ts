// Kafka's ACLs have no resource type for subjects, so a subject has the permissions of its topic. They are requested
// with the caller's own credentials (KIP-430). Super users, prefixes and any authorizer therefore apply as they do for
// records, and the registry needs no permission to read ACLs.
import { KafkaError } from "@moldau/base";
import { type AclOperation, createAdmin, KafkaClientError } from "@moldau/client";
import { type Caller, HttpError } from "@moldau/services-kit";
import { Code, isContext } from "@moldau/schemas";

/** The default context. Like every other context, it is authorized as the cluster resource. */
export const WHOLE_REGISTRY = "";

export interface Permissions {
  /** Rejects with 40301 unless the caller has the permission on all of the subjects. */
  require(operation: AclOperation, subjects: readonly string[]): Promise<void>;
  /** The items whose subject the caller may describe. */
  visible<Item extends string | { readonly subject: string }>(items: readonly Item[]): Promise<readonly Item[]>;
}

export const allowAll: Permissions = { require: () => Promise.resolve(), visible: (items) => Promise.resolve(items) };

/** How long permissions are cached. */
const VALID_MS = 5_000;
const CALLERS_MAX = 1_000;
/** The limit for the cached topic names of all callers together. Unit: characters. */
const CACHED_LENGTH_MAX = 8_000_000;

const topicOf = (subject: string): string =>
  isContext(subject) ? WHOLE_REGISTRY : subject.replace(/(?<=.)-(?:key|value)$/, "");

export class PermissionCache {
  private readonly callers = new Map<string, CallerPermissions>();
  private untilMs = 0;
  private cachedLength = 0;

  of(caller: Caller): Permissions {
    const nowMs = performance.now();
    if (nowMs > this.untilMs || this.callers.size >= CALLERS_MAX || this.cachedLength > CACHED_LENGTH_MAX) {
      this.callers.clear();
      this.cachedLength = 0;
      this.untilMs = nowMs + VALID_MS;
    }
    const permissions =
      this.callers.get(caller.key) ?? new CallerPermissions(caller, (topic) => (this.cachedLength += topic.length));
    this.callers.set(caller.key, permissions);
    return permissions;
  }
}

class CallerPermissions implements Permissions {
  private readonly known = new Map<string, readonly AclOperation[]>();
  private readonly wanted = new Set<string>();
  private lastLookup: Promise<unknown> = Promise.resolve();
  private next: Promise<void> | undefined;

  constructor(
    private readonly caller: Caller,
    private readonly onCached: (topic: string) => void,
  ) {}

  async require(operation: AclOperation, subjects: readonly string[]): Promise<void> {
    const topics = subjects.map(topicOf);
    await this.load(topics);
    const denied = topics.find((topic) => !this.may(operation, topic));
    if (denied === undefined) return;
    const resource = denied === WHOLE_REGISTRY ? "the cluster" : `the topic ${denied}`;
    // The cluster reports no operations at all for a resource that the caller may not describe.
    const needed = operation === "alter-configs" ? "describe and alter-configs permissions" : `${operation} permission`;
    throw new HttpError(Code.forbidden, `${this.caller.principal} needs the ${needed} on ${resource}`);
  }

  async visible<Item extends string | { readonly subject: string }>(items: readonly Item[]): Promise<Item[]> {
    const topics = items.map((item) => topicOf(typeof item === "string" ? item : item.subject));
    await this.load(topics);
    return items.filter((_, i) => this.may("describe", topics[i]!));
  }

  private may(operation: AclOperation, topic: string): boolean {
    return this.known.get(topic)?.includes(operation) ?? false;
  }

  /** One request at a time looks up all topics that the caller's requests are waiting for. */
  private async load(topics: readonly string[]): Promise<void> {
    const unknown = topics.filter((topic) => !this.known.has(topic));
    if (unknown.length === 0) return;
    for (const topic of unknown) this.wanted.add(topic);
    this.next ??= this.lastLookup.then(() => this.lookUp());
    this.lastLookup = this.next.catch(() => undefined);
    await this.next;
  }

  private async lookUp(): Promise<void> {
    const topics = [...this.wanted].filter((topic) => !this.known.has(topic));
    this.wanted.clear();
    this.next = undefined;
    if (topics.length === 0) return;
    const admin = createAdmin(this.caller.client);
    try {
      const reported = await admin.authorizedOperations(topics.filter((topic) => topic !== WHOLE_REGISTRY));
      for (const topic of topics) {
        this.known.set(topic, reported.topics.get(topic) ?? []);
        this.onCached(topic);
      }
      this.known.set(WHOLE_REGISTRY, reported.cluster);
    } catch (error) {
      const isUnauthenticated =
        error instanceof KafkaClientError && error.code === KafkaError.SASL_AUTHENTICATION_FAILED;
      throw new HttpError(
        isUnauthenticated ? 40101 : 503,
        `cannot get the caller's permissions from the cluster: ${(error as Error).message}`,
      );
    } finally {
      await admin.close();
    }
  }
}
