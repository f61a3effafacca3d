import type { Exchange, Caller, Method, Reply } from "@moldau/services-kit";
import type { Clients } from "../clients";
import type { Instances } from "../consumers/instances";
import type { Limits } from "../options";
import type { Lease } from "./memory";
import type { Shape } from "./shape";

/** A request whose caller is known and whose body is checked. */
export interface Asked<Body = unknown> extends Exchange {
  readonly caller: Caller;
  /** They act with the caller's login. */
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

/** One route, with all that its OpenAPI description says. */
export interface Operation<Body = unknown, Answer = unknown> {
  readonly method: Method;
  /** `/topics/{topic_name}` */
  readonly path: string;
  readonly summary: string;
  /** Parameters and their meaning. */
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Shape<Body>;
  /** The body is a sequence of such values, which `answer` reads itself. */
  readonly isStream?: true;
  /** Version 2: the side whose media type names the format of the records. */
  readonly formatIn?: "request" | "answer";
  readonly answers?: Shape<Answer>;
  /** Of success, the usual one first. Default: 200, or 204 without `answers`. */
  readonly statuses?: readonly number[];
  handle(asked: Asked<Body>): Promise<NoInfer<Answer> | Reply | void>;
}

/** Holds the handler to the types of `body` and `answers`. */
export function operation<Body = undefined, Answer = void>(definition: Operation<Body, Answer>): Operation {
  return definition;
}

export function versionOf({ path }: Pick<Operation, "path">): "v2" | "v3" {
  return path.startsWith("/v3/") ? "v3" : "v2";
}

export function statusesOf({ statuses, answers }: Operation): readonly number[] {
  return statuses ?? [answers === undefined ? 204 : 200];
}
