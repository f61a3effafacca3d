// The fields that all responses of version 3 share: a kind, their own URL, a resource name (CRN), and links.
import {
  nullish,
  type Static,
  strictObject,
  stringEnum,
  type TObject,
  type TProperties,
  Type,
} from "@moldau/validation";
import { type RequestContext, type Operation, operation, type SchemaOf } from "../api/operation";
import { text } from "../api/fields";

export const CLUSTER = "/v3/clusters/{cluster_id}";
export const TOPIC = `${CLUSTER}/topics/{topic_name}`;
export const PARTITION = `${TOPIC}/partitions/{partition_id}`;
export const BROKER = `${CLUSTER}/brokers/{broker_id}`;

export const link = strictObject({ related: text });

/** The URL and the resource name (CRN) of a resource. */
export class Address {
  private constructor(
    readonly clusterId: string,
    readonly url: string,
    readonly crn: string | undefined,
  ) {}

  static ofCluster({ origin, params }: RequestContext, clusterId = params.cluster_id!): Address {
    return new Address(
      clusterId,
      `${origin}/v3/clusters/${encodeURIComponent(clusterId)}`,
      `crn:///kafka=${clusterId}`,
    );
  }

  /** `child("topic", "a")` is at `/topics/a`, and named `/topic=a`. */
  child(kind: string, id: string | number): Address {
    return new Address(this.clusterId, `${this.url}/${kind}s/${encodeURIComponent(id)}`, `${this.crn}/${kind}=${id}`);
  }

  /** The address of a child that is the only one of its kind, and therefore has no id. */
  part(name: string): Address {
    return new Address(this.clusterId, `${this.url}/${name}`, `${this.crn}/${name}`);
  }

  /** A resource that has no name, and is found by its fields. */
  search(path: string, fields: Record<string, string>): Address {
    return new Address(this.clusterId, `${this.url}/${path}?${new URLSearchParams(fields).toString()}`, undefined);
  }

  partition({ topic, partition }: { topic: string; partition: number }, under = "topic"): Address {
    return this.child(under, topic).child("partition", partition);
  }

  link(path?: string): { related: string } {
    return { related: path === undefined ? this.url : `${this.url}/${path}` };
  }
}

type Where = Pick<Operation, "path" | "summary" | "query">;

/** A kind of resource, which shows a `T` of the client library. */
export interface Resource<T> {
  readonly schema: SchemaOf<object>;
  show(ctx: RequestContext, item: T): object;
  /** The operation that returns one resource. */
  get(where: Where, find: (ctx: RequestContext) => Promise<T>): Operation;
  /** The operation that returns a list of resources. */
  list(where: Where, find: (ctx: RequestContext) => Promise<T[]>): Operation;
}

export function resource<F extends TProperties, T>(
  kind: string,
  fields: F,
  view: (item: T, cluster: Address, ctx: RequestContext) => { at: Address } & NoInfer<Static<TObject<F>>>,
): Resource<T> {
  const metadata = strictObject({ self: text, resource_name: nullish(text) });
  const schema = strictObject<TProperties>({ kind: stringEnum([kind]), metadata, cluster_id: text, ...fields });
  const show = (ctx: RequestContext, item: T) => {
    const { at, ...rest } = view(item, Address.ofCluster(ctx), ctx);
    return { kind, metadata: { self: at.url, resource_name: at.crn }, cluster_id: at.clusterId, ...rest };
  };
  const listKind: string = `${kind}List`;
  return {
    schema,
    show,
    get: (where, find) =>
      operation({ method: "GET", ...where, responseBody: schema, handle: async (ctx) => show(ctx, await find(ctx)) }),
    list: (where, find) =>
      operation({
        method: "GET",
        ...where,
        responseBody: strictObject({
          kind: stringEnum([listKind]),
          metadata: strictObject({ self: text, next: nullish(text) }),
          data: Type.Array(schema),
        }),
        handle: async (ctx) => ({
          kind: listKind,
          metadata: { self: `${ctx.origin}${ctx.request.url}`, next: null },
          data: (await find(ctx)).map((item) => show(ctx, item)),
        }),
      }),
  };
}

/** `describe-configs` as DESCRIBE_CONFIGS, `PreparingRebalance` as PREPARING_REBALANCE. */
export function constantOf(word: string): string {
  return word.replace(/-|(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase() || "UNKNOWN";
}
