import type { AclOperation } from "@moldau/client";
import { type Exchange, HttpError, type Method, parseJson } from "@moldau/services-kit";
import { ANY_CONTEXT, Code, LATEST, qualify, type RegisteredSchemas, scopeOf, shapes } from "@moldau/schemas";
import type { RegistryStore } from "../store";
import type { Rights } from "./rights";

export interface RegistryRoute {
  readonly method: Method;
  readonly path: string;
  /** Required on the path's subject, or else on the cluster. `login`: the route itself checks or filters what needs more. */
  readonly right: AclOperation | "login";
  /** Its answer never changes, so a follower asks the cluster for news only before it refuses. */
  readonly isImmutable?: true;
  /** `own`: the path's subject does not stand for its alias. `deks`: `aliasForDeks` comes first. */
  readonly alias?: "own" | "deks";
  handle(asked: Asked): unknown;
}

export const route = (
  methodAndPath: `${Method} /${string}`,
  right: RegistryRoute["right"],
  handle: RegistryRoute["handle"],
  more: Pick<RegistryRoute, "isImmutable" | "alias"> = {},
): RegistryRoute => {
  const [method, path] = methodAndPath.split(" ") as [Method, string];
  return { method, path, right, handle, ...more };
};

/** A request, in the registry's terms. */
export class Asked {
  readonly schemas: RegisteredSchemas;
  readonly params: Exchange["params"];
  readonly query: URLSearchParams;
  /** The context of a path that begins with /contexts/NAME, as the prefix of its subjects. */
  readonly scope: string;
  /** The path's subject with its context, after aliases. Without one, the context. */
  readonly subject: string;

  constructor(
    readonly store: RegistryStore,
    readonly rights: Rights,
    { params, query }: Exchange,
    private readonly bytes: Buffer | undefined,
    private readonly alias: RegistryRoute["alias"],
  ) {
    this.schemas = store.schemas;
    this.params = params;
    this.query = query;
    this.scope = scopeNamed(params["context"] ?? ".");
    this.subject = this.subjectNamed(params["subject"] ?? "");
  }

  subjectNamed(name: string): string {
    const subject = qualify(name, this.scope);
    return this.alias === "own" ? subject : this.schemas.settings.targetOf(subject, { forDeks: this.alias === "deks" });
  }

  get version(): number {
    const given = (this.params["version"] ?? "").trim();
    if (given.toLowerCase() === "latest" || given === "-1") return LATEST;
    if (/^\d+$/.test(given) && Number(given) >= 1 && Number(given) <= shapes.INT_MAX) return Number(given);
    throw new HttpError(
      Code.invalidVersion,
      `The specified version '${given}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
    );
  }

  /** Whether soft-deleted things count. */
  get deleted(): boolean {
    return this.flag("deleted");
  }

  flag(name: string): boolean {
    return this.query.get(name)?.toLowerCase() === "true";
  }

  /** The parameter `subjectPrefix`; `otherwise` applies outside /contexts. */
  prefix(otherwise: string): string {
    const prefix = this.query.get("subjectPrefix") ?? (this.params["context"] === undefined ? otherwise : "");
    return prefix.startsWith(ANY_CONTEXT) ? prefix : qualify(prefix, this.scope);
  }

  body(): Record<string, unknown> {
    const json = this.bytes && parseJson(this.bytes);
    if (json === undefined || json === null) throw new HttpError(422, "the request needs a JSON object as its body");
    return shapes.fieldsOf(json);
  }

  /** The part that `offset` and `limit` choose. */
  page<Item>(items: readonly Item[], usualLimit = Infinity): Item[] {
    const number = (name: string): number => Math.max(0, shapes.integer(this.query.get(name) || 0, name));
    return items.slice(number("offset"), number("offset") + (number("limit") || usualLimit));
  }
}

/** `name`, `.name` or `:.name:`. */
export function scopeNamed(context: string): string {
  const name = /^:?\.?([^:]*):?$/.exec(context)?.[1];
  if (name === undefined) throw new HttpError(400, "the name of a context cannot contain a colon");
  return scopeOf(`.${name}`);
}
