import type { Exchange, Caller, Method, Reply } from "@moldau/services-kit";
import type { TSchema } from "@moldau/validation";
import type { Clients } from "../clients";
import type { Instances } from "../consumers/instances";
import type { Limits } from "../options";
import type { Lease } from "./memory";

/** A schema whose values have the type `T`. */
export type SchemaOf<T> = TSchema & { static: T };

/** A request whose caller is known and whose body is checked. */
export interface RequestContext<Body = unknown> extends Exchange {
  readonly caller: Caller;
  /** The clients act with the caller's credentials. */
  readonly clients: Clients;
  readonly instances: Instances;
  readonly limits: Limits;
  readonly memory: Lease;
  readonly body: Body;
  /** The body as it was sent, and as text. */
  readonly raw: { readonly bytes: Buffer; readonly text: string };
  /** Scheme, host and port by which the caller reaches the proxy, for links. */
  readonly origin: string;
}

/** A route and its OpenAPI description. */
export interface Operation<Body = unknown, Result = unknown> {
  readonly method: Method;
  /** The path in OpenAPI's notation, such as `/topics/{topic_name}`. */
  readonly path: string;
  readonly summary: string;
  /** Parameters and their meaning. */
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: SchemaOf<Body>;
  /** The body is a sequence of such values, which `handle` reads itself. */
  readonly isStream?: true;
  /** Version 2: the side whose media type names the format of the records. */
  readonly formatIn?: "request" | "response";
  readonly responseBody?: SchemaOf<Result>;
  /** The success statuses, with the usual one first. Default: 200, or 204 without `responseBody`. */
  readonly statuses?: readonly number[];
  handle(ctx: RequestContext<Body>): Promise<NoInfer<Result> | Reply | void>;
}

/** Checks the handler against the types of `body` and `responseBody`. */
export function operation<Body = undefined, Result = void>(definition: Operation<Body, Result>): Operation {
  return definition;
}

export function versionOf({ path }: Pick<Operation, "path">): "v2" | "v3" {
  return path.startsWith("/v3/") ? "v3" : "v2";
}

export function statusesOf({ statuses, responseBody }: Operation): readonly number[] {
  return statuses ?? [responseBody === undefined ? 204 : 200];
}
