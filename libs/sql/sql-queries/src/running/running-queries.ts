// The queries that this server is running: their number, their memory, and whether their callers may still read.
import { type Caller, HttpError } from "@moldau/services-kit";
import type { QueryHost } from "../host";
import { LIMIT_KEYS, type Limits } from "../settings";
import { MemoryAccount } from "./memory-account";

/** The interval at which the credentials and the ACLs of a running query's caller are checked again. */
const RECHECK_MS = 3000;

export interface QueryInfo {
  readonly id: string;
  readonly kind: "push" | "pull";
  readonly sql: string;
  readonly sources: readonly string[];
  readonly topics: readonly string[];
  readonly caller: Caller;
}

export interface Admission {
  readonly memory: MemoryAccount;
  release(): void;
}

/** The reason of a query that was ended on purpose. */
export class QueryClosed extends Error {}

export class RunningQueries {
  readonly counts = { push: 0, pull: 0 };
  readonly memory = { bytes: 0 };
  private readonly queries = new Map<string, QueryInfo & { readonly control: AbortController }>();
  private readonly timer = setInterval(() => this.recheck(), RECHECK_MS).unref();
  /** The checks in flight, by caller and topics. */
  private readonly checks = new Map<string, Promise<void>>();

  constructor(
    private readonly host: Pick<QueryHost, "authorize">,
    private readonly limits: Limits,
  ) {}

  /** `control` is aborted to end the query. @throws HttpError if too many queries are running */
  admit(query: QueryInfo, control: AbortController): Admission {
    const { id, kind } = query;
    const limit = `${kind}QueriesMax` as const;
    if (this.counts[kind] >= this.limits[limit]) {
      const message = `This server is running ${this.counts[kind]} ${kind} queries, which is its limit.`;
      throw new HttpError(429, `${message} Close some, or raise ${LIMIT_KEYS[limit]}.`, { "retry-after": "1" });
    }
    this.counts[kind]++;
    this.queries.set(id, { control, ...query });
    const memory = new MemoryAccount(this.memory, this.limits);
    return {
      memory,
      release: () => {
        this.counts[kind]--;
        this.queries.delete(id);
        memory.close();
      },
    };
  }

  /** The text of a query can hold confidential values, so callers see only their own. */
  of({ principal }: Caller): QueryInfo[] {
    return [...this.queries.values()].filter(({ caller }) => caller.principal === principal);
  }

  /** Returns whether the caller had such a query. */
  terminate(id: string, { principal }: Caller): boolean {
    const query = this.queries.get(id) ?? this.queries.get(id.toUpperCase());
    if (query?.caller.principal !== principal) return false;
    query.control.abort(new QueryClosed());
    return true;
  }

  close(): void {
    clearInterval(this.timer);
    for (const { control } of this.queries.values()) control.abort(new HttpError(503, "The server is shutting down."));
  }

  /** A query also ends if the check itself fails, because its caller may have lost access. */
  private recheck(): void {
    const started = new Map<string, Promise<void>>();
    for (const { caller, topics, control } of this.queries.values()) {
      const key = `${caller.key} ${topics.join()}`;
      if (this.checks.has(key) && !started.has(key)) continue;
      if (!started.has(key)) {
        const check = caller.confirm().then(() => this.host.authorize(caller, "READ", [...topics]));
        started.set(
          key,
          check.finally(() => this.checks.delete(key)),
        );
        this.checks.set(key, check);
      }
      started.get(key)!.catch((error: unknown) => control.abort(error));
    }
  }
}
