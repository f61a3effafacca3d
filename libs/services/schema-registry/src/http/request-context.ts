import type { AclOperation } from "@moldau/client";
import { type Exchange, HttpError, type Method, parseJson } from "@moldau/services-kit";
import {
  ANY_CONTEXT,
  Code,
  type Decision,
  isReferencedSubject,
  LATEST,
  qualify,
  type RegisteredSchemas,
  scopeOf,
  json,
  read,
} from "@moldau/schemas";
import type { Store, TopicKind } from "../store";
import type { Permissions } from "./permissions";

export interface RegistryRoute {
  readonly method: Method;
  readonly path: string;
  /**
   * Required on the path's subject, or else on the cluster. With `authenticated`, the route does its own authorization.
   */
  readonly permission: AclOperation | "authenticated";
  /** The response never changes, so a follower refreshes its state only before it returns an error. */
  readonly isImmutable?: true;
  /**
   * By default, an alias of the path's subject is followed. `own` prevents that, and `deks` prefers the alias for encryption
   * keys.
   */
  readonly alias?: "own" | "deks";
  handle(ctx: RequestContext): unknown;
}

export const route = (
  methodAndPath: `${Method} /${string}`,
  permission: RegistryRoute["permission"],
  handle: RegistryRoute["handle"],
  more: Pick<RegistryRoute, "isImmutable" | "alias"> = {},
): RegistryRoute => {
  const [method, path] = methodAndPath.split(" ") as [Method, string];
  return { method, path, permission, handle, ...more };
};

/**
 * The schemas with which a request is served, and the caller's permissions on them. With tenants, these can also be the schemas
 * of a topic that another tenant shares with the caller.
 */
export interface Source {
  readonly store: Store;
  readonly permissions: Permissions;
  /** The shared topics that the caller can read, for lists. */
  shared?(): Promise<Source[]>;
}

/** A request, in the registry's terms. */
export class RequestContext {
  readonly store: Store;
  readonly permissions: Permissions;
  readonly params: Exchange["params"];
  readonly query: URLSearchParams;
  /** The context of a path that begins with /contexts/NAME, as the prefix of its subjects. */
  readonly scope: string;
  /** The path's subject with its context, after aliases. Without one, the context. */
  readonly subject: string;

  hasChanged = false;

  constructor(
    private readonly source: Source,
    private readonly exchange: Exchange,
    private readonly bytes: Buffer | undefined,
    private readonly alias: RegistryRoute["alias"],
  ) {
    const { params, query } = exchange;
    this.store = source.store;
    this.permissions = source.permissions;
    this.params = params;
    this.query = query;
    this.scope = scopeNamed(params["context"] ?? ".");
    this.subject = this.subjectNamed(params["subject"] ?? "");
  }

  get schemas(): RegisteredSchemas {
    return this.store.schemas;
  }

  /** Like the store's method, but notes for the audit log whether a record was written. */
  readonly exclusively: Store["exclusively"] = (work, kind) =>
    this.store.exclusively(
      (commit) =>
        work(async (decision) => {
          const result = await commit(decision);
          this.hasChanged ||= decision.writes.length > 0;
          return result;
        }),
      kind,
      { isDeletion: this.exchange.request.method === "DELETE" },
    );

  /** Makes a decision on the latest state, and writes its records. @throws NotLeader */
  readonly change = <Result>(decide: () => Decision<Result>, kind?: TopicKind): Promise<Result> =>
    this.exclusively((commit) => commit(decide()), kind);

  /** The caller's own items, and those of its shared topics unless the request has `shared=false`, sorted by subject. */
  async withShared<Item extends { readonly subject: string }>(
    list: (ctx: RequestContext) => Promise<readonly Item[]>,
  ): Promise<readonly Item[]> {
    const sources = this.query.get("shared") === "false" ? undefined : await this.source.shared?.();
    const own = await list(this);
    if (!sources?.length) return own;
    const contexts = sources.map((source) => new RequestContext(source, this.exchange, this.bytes, this.alias));
    const shared = (await Promise.all(contexts.map(list)))
      .flat()
      .filter(({ subject }) => !isReferencedSubject(subject));
    const hidden = new Set(shared.map(({ subject }) => subject));
    return [...own.filter(({ subject }) => !hidden.has(subject)), ...shared].sort((a, b) =>
      a.subject < b.subject ? -1 : Number(a.subject > b.subject),
    );
  }

  subjectNamed(name: string): string {
    const subject = qualify(name, this.scope);
    return this.alias === "own" ? subject : this.schemas.settings.targetOf(subject, { forDeks: this.alias === "deks" });
  }

  get version(): number {
    const given = (this.params["version"] ?? "").trim();
    if (given.toLowerCase() === "latest" || given === "-1") return LATEST;
    if (/^\d+$/.test(given) && Number(given) >= 1 && Number(given) <= json.INT_MAX) return Number(given);
    throw new HttpError(
      Code.invalidVersion,
      `The specified version '${given}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
    );
  }

  /** Whether the request includes soft-deleted entries. */
  get deleted(): boolean {
    return this.flag("deleted");
  }

  flag(name: string): boolean {
    return this.query.get(name)?.toLowerCase() === "true";
  }

  /** The parameter `subjectPrefix`, qualified with the context. `otherwise` is its default for a path outside /contexts. */
  prefix(otherwise: string): string {
    const prefix = this.query.get("subjectPrefix") ?? (this.params["context"] === undefined ? otherwise : "");
    return prefix.startsWith(ANY_CONTEXT) ? prefix : qualify(prefix, this.scope);
  }

  body(): Record<string, unknown> {
    const value = this.bytes && parseJson(this.bytes);
    if (value === undefined || value === null) throw new HttpError(422, "the request needs a JSON object as its body");
    return read(json.anyObject, value);
  }

  /** The part that `offset` and `limit` choose. */
  page<Item>(items: readonly Item[], usualLimit = Infinity): Item[] {
    const number = (name: string): number => Math.max(0, read(json.integer, this.query.get(name) || 0, name));
    return items.slice(number("offset"), number("offset") + (number("limit") || usualLimit));
  }
}

/** Returns the subject prefix of a context, whose name may be written as `name`, `.name` or `:.name:`. */
export function scopeNamed(context: string): string {
  const name = /^:?\.?([^:]*):?$/.exec(context)?.[1];
  if (name === undefined) throw new HttpError(400, "the name of a context cannot contain a colon");
  return scopeOf(`.${name}`);
}
