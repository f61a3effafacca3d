import type { MetadataImage, TopicImage } from "@moldau/metadata";
import { ApiKey, apis, writeMetadataResponse, Writer } from "@moldau/protocol";
import { type Call, encodeResponse } from "./requests/call";

type Response = Parameters<typeof writeMetadataResponse>[1];
type Topic = NonNullable<Response["topics"]>[number];

/** A topic's offline replicas depend on the nodes and the listener, so its encoding lasts while those and the topic are unchanged. */
const caches = new WeakMap<MetadataImage["brokers"], Map<string, EncodedTopics>>();

export function encodedTopicsFor({ listener, version }: Call, { brokers }: MetadataImage): EncodedTopics {
  let variants = caches.get(brokers);
  if (variants === undefined) {
    variants = new Map();
    caches.set(brokers, variants);
  }
  const key = `${listener} ${version}`;
  let topics = variants.get(key);
  if (topics === undefined) {
    topics = new EncodedTopics(version);
    variants.set(key, topics);
  }
  return topics;
}

/** The topics of Metadata responses of one version, each encoded once. A response then costs a copy instead of work for each partition. */
class EncodedTopics {
  private readonly known = new WeakMap<TopicImage, { readonly operations: number; readonly bytes: Uint8Array }>();
  /** The bytes before and after the topics in a response without brokers. */
  private readonly before: number;
  private readonly after: number;

  constructor(private readonly version: number) {
    const empty = this.bodyWith([]);
    const one = this.bodyWith([{ errorCode: 0, name: "", isInternal: false, partitions: [] }]);
    // They first differ in the last byte of the list's length.
    this.before = empty.findIndex((byte, at) => byte !== one[at]) + 1;
    this.after = empty.length - this.before;
  }

  /** `operations` are the client's authorized operations, the only part of a topic that differs between clients. */
  of(topic: TopicImage, operations: number, describe: () => Topic): Uint8Array {
    const known = this.known.get(topic);
    if (known?.operations === operations) return known.bytes;
    // A view would keep the writer's whole buffer.
    const bytes = new Uint8Array(this.encode(describe()));
    this.known.set(topic, { operations, bytes });
    return bytes;
  }

  encode(topic: Topic): Uint8Array {
    const body = this.bodyWith([topic]);
    return body.subarray(this.before, body.length - this.after);
  }

  response(call: Call, rest: Omit<Response, "topics">, topics: readonly Uint8Array[]): Uint8Array[] {
    const empty = Buffer.concat(encodeResponse(call, writeMetadataResponse, { topics: [], ...rest }));
    const end = empty.length - this.after;
    const isFlexible = this.version >= apis.get(ApiKey.Metadata)!.flexibleFrom;
    const length = new Writer();
    if (isFlexible) length.compactLength(topics.length);
    else length.int32(topics.length);
    const head = empty.subarray(0, end - (isFlexible ? 1 : 4));
    return [Buffer.concat([head, length.toBytes(), ...topics, empty.subarray(end)])];
  }

  private bodyWith(topics: Topic[]): Uint8Array {
    const writer = new Writer();
    writeMetadataResponse(writer, { controllerId: -1, topics }, this.version);
    return writer.toBytes();
  }
}
