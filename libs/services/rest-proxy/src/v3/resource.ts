// What all answers of version 3 have in common: a kind, their own URL, a resource name (CRN), and links.
import { type Asked, type Operation, operation } from "../api/operation";
import { type Fields, list, object, type ObjectOf, oneOf, optional, type Shape, text } from "../api/shape";

export const CLUSTER = "/v3/clusters/{cluster_id}";
export const TOPIC = `${CLUSTER}/topics/{topic_name}`;
export const PARTITION = `${TOPIC}/partitions/{partition_id}`;
export const BROKER = `${CLUSTER}/brokers/{broker_id}`;

export const link = object({ related: text });

/** Where a resource is. */
export class Address {
  private constructor(
    readonly clusterId: string,
    readonly url: string,
    readonly crn: string | undefined,
  ) {}

  static ofCluster({ origin, params }: Asked, clusterId = params.cluster_id!): Address {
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

  /** The only one of its kind. */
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
  readonly shape: Shape<object>;
  show(asked: Asked, item: T): object;
  /** The operation that answers with one. */
  get(where: Where, find: (asked: Asked) => Promise<T>): Operation;
  /** The operation that answers with a list. */
  list(where: Where, find: (asked: Asked) => Promise<T[]>): Operation;
}

export function resource<F extends Fields, T>(
  kind: string,
  fields: F,
  view: (item: T, cluster: Address, asked: Asked) => { at: Address } & NoInfer<ObjectOf<F>>,
): Resource<T> {
  const metadata = object({ self: text, resource_name: optional(text) });
  const shape = object<Fields>({ kind: oneOf([kind]), metadata, cluster_id: text, ...fields });
  const show = (asked: Asked, item: T) => {
    const { at, ...rest } = view(item, Address.ofCluster(asked), asked);
    return { kind, metadata: { self: at.url, resource_name: at.crn }, cluster_id: at.clusterId, ...rest };
  };
  const listKind: string = `${kind}List`;
  return {
    shape,
    show,
    get: (where, find) =>
      operation({ method: "GET", ...where, answers: shape, handle: async (asked) => show(asked, await find(asked)) }),
    list: (where, find) =>
      operation({
        method: "GET",
        ...where,
        answers: object({
          kind: oneOf([listKind]),
          metadata: object({ self: text, next: optional(text) }),
          data: list(shape),
        }),
        handle: async (asked) => ({
          kind: listKind,
          metadata: { self: `${asked.origin}${asked.request.url}`, next: null },
          data: (await find(asked)).map((item) => show(asked, item)),
        }),
      }),
  };
}

/** `describe-configs` as DESCRIBE_CONFIGS, `PreparingRebalance` as PREPARING_REBALANCE. */
export function constantOf(word: string): string {
  return word.replace(/-|(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase() || "UNKNOWN";
}
