import type { AclOperation } from "@moldau/client";
import { type Caller, CLUSTER, HttpError, PermissionCache } from "@moldau/services-kit";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import type { Access } from "./acl-grants";

/** Topics whose records only their own service may write. */
const RESERVED = /^(?:_moldau-sql-|__consumer_offsets$|__transaction_state$|__share_group_state$|_schemas$)/;

export function topicsOfQuery({ sources, sink, kind }: StoredQuery): { reads: string[]; writes: string[] } {
  return { reads: sources.map(({ topic }) => topic), writes: kind === "SOURCE" ? [] : [sink.topic] };
}

/** Decides what a caller may do, from the caller's permissions on topics. */
export class Authorizer {
  private readonly cache = new PermissionCache();

  constructor(private readonly settings: Pick<NodeSettings, "requiresAuthentication">) {}

  /** Like `require`, for an operation that a statement is about to perform. It also protects internal topics. */
  async permit(caller: Caller, operation: "read" | "write" | "delete", topics: readonly string[]): Promise<void> {
    const reserved = operation === "read" ? undefined : topics.find((topic) => RESERVED.test(topic));
    if (reserved === undefined) return this.require(caller, operation, topics);
    throw new HttpError(40301, `The topic ${reserved} is internal, and cannot be changed with SQL.`);
  }

  /** Rejects with 40301 unless the caller has the permission on all of the topics. */
  async require(caller: Caller, operation: AclOperation, topics: readonly string[]): Promise<void> {
    const may = await this.lookUp(caller, topics);
    const denied = topics.find((topic) => !may(operation, topic));
    if (denied === undefined) return;
    const resource = denied === CLUSTER ? "the cluster" : `the topic ${denied}`;
    throw new HttpError(40301, `${caller.principal} needs the ${operation} permission on ${resource}.`);
  }

  /** A query can be changed by its owner, and by a caller who could have created it. */
  async requireControl(caller: Caller, query: StoredQuery): Promise<void> {
    if (query.owner === caller.principal) return;
    const { reads, writes } = topicsOfQuery(query);
    await this.require(caller, "read", reads);
    // A query that writes nothing still defines a table that others use.
    await this.require(caller, "write", writes.length > 0 ? writes : reads);
  }

  /**
   * Requires the accesses without using cached permissions. Resolves with whether the caller may change ACLs, and so
   * could obtain any permission.
   */
  async confirm(caller: Caller, accesses: readonly Access[]): Promise<boolean> {
    const uncached = new Authorizer(this.settings);
    const may = await uncached.lookUp(caller, [CLUSTER, ...accesses.map(({ topic }) => topic)]);
    for (const { operation, topic } of accesses) await uncached.require(caller, operation, [topic]);
    return may("alter", CLUSTER);
  }

  /** The items whose topics the caller may all describe. */
  visible<Item>(caller: Caller, items: Iterable<Item>, topicsOf: (item: Item) => string[]): Promise<Item[]> {
    return this.permitted(caller, "describe", items, topicsOf);
  }

  async permitted<Item>(
    caller: Caller,
    operation: AclOperation,
    items: Iterable<Item>,
    topicsOf: (item: Item) => string[],
  ): Promise<Item[]> {
    const all = [...items];
    const may = await this.lookUp(caller, all.flatMap(topicsOf));
    return all.filter((item) => topicsOf(item).every((topic) => may(operation, topic)));
  }

  visibleQueries(caller: Caller, queries: Iterable<StoredQuery>): Promise<StoredQuery[]> {
    return this.visible(caller, queries, (query) =>
      query.owner === caller.principal ? [] : Object.values(topicsOfQuery(query)).flat(),
    );
  }

  private async lookUp(
    caller: Caller,
    topics: readonly string[],
  ): Promise<(operation: AclOperation, topic: string) => boolean> {
    if (!this.settings.requiresAuthentication) return () => true;
    const permissions = this.cache.of(caller);
    await permissions.load(topics);
    return (operation, topic) => permissions.may(operation, topic);
  }
}
