import type { MetadataImage, TopicImage } from "@moldau/metadata";
import { ApiKey, apis, ErrorCounts, writeMetadataResponse, Writer } from "@moldau/protocol";
import { type Call, encodeResponse } from "./requests/call";

type Response = Parameters<typeof writeMetadataResponse>[1];
type Topic = NonNullable<Response["topics"]>[number];

interface EncodedTopic {
  readonly bytes: Uint8Array;
  readonly errors: ErrorCounts;
}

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
  private readonly known = new WeakMap<TopicImage, EncodedTopic & { readonly operations: number }>();
  /** The bytes before and after the topics in a response without brokers. */
  private readonly before: number;
  private readonly after: number;
  /** The error codes outside the topics. */
  private readonly outer = new ErrorCounts();

  constructor(private readonly version: number) {
    const empty = this.bodyWith([], this.outer);
    const one = this.bodyWith([{ errorCode: 0, name: "", isInternal: false, partitions: [] }]);
    // They first differ in the last byte of the list's length.
    this.before = empty.findIndex((byte, at) => byte !== one[at]) + 1;
    this.after = empty.length - this.before;
  }

  /** `operations` are the client's authorized operations, the only part of a topic that differs between clients. */
  of(topic: TopicImage, operations: number, describe: () => Topic): EncodedTopic {
    const known = this.known.get(topic);
    if (known?.operations === operations) return known;
    const { bytes, errors } = this.encode(describe());
    // A view would keep the writer's whole buffer.
    const encoded = { operations, bytes: new Uint8Array(bytes), errors };
    this.known.set(topic, encoded);
    return encoded;
  }

  encode(topic: Topic): EncodedTopic {
    const errors = new ErrorCounts();
    const body = this.bodyWith([topic], errors);
    errors.addAll(this.outer, -1);
    return { bytes: body.subarray(this.before, body.length - this.after), errors };
  }

  response(call: Call, rest: Omit<Response, "topics">, topics: readonly EncodedTopic[]): Uint8Array[] {
    const empty = Buffer.concat(encodeResponse(call, writeMetadataResponse, { topics: [], ...rest }));
    for (const { errors } of topics) call.errors!.addAll(errors);
    const end = empty.length - this.after;
    const isFlexible = this.version >= apis.get(ApiKey.Metadata)!.flexibleFrom;
    const length = new Writer();
    if (isFlexible) length.compactLength(topics.length);
    else length.int32(topics.length);
    const head = empty.subarray(0, end - (isFlexible ? 1 : 4));
    return [Buffer.concat([head, length.toBytes(), ...topics.map(({ bytes }) => bytes), empty.subarray(end)])];
  }

  private bodyWith(topics: Topic[], errors?: ErrorCounts): Uint8Array {
    const writer = new Writer();
    writer.errors = errors;
    writeMetadataResponse(writer, { controllerId: -1, topics }, this.version);
    return writer.toBytes();
  }
}
