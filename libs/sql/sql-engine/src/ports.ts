// Everything that the engine needs from a cluster.
import type { SchemaId, SchemaSource } from "@moldau/schema-codecs";
import type { Header } from "@moldau/topology";

/** `isInherited`: the replicas are those of an input, and no statement has chosen them. */
export type NewTopicShape = Partial<TopicShape> & { readonly isInherited?: boolean };

export interface TopicShape {
  readonly partitions: number;
  readonly replicas: number;
}

export interface Sample {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestampMs?: number;
  readonly headers?: readonly Header[];
}

export type TopicEnd = "first" | "last";

export interface TopicConfigs {
  readonly values: Readonly<Record<string, string | undefined>>;
  /** The retention that the topic would have without a setting of its own. */
  readonly defaultRetentionMs?: number | undefined;
}

export interface TopicPort {
  /** Undefined if the topic does not exist. */
  describe(topic: string): Promise<TopicShape | undefined>;
  list(): Promise<string[]>;
  configs(topic: string): Promise<TopicConfigs>;
  /** What `shape` leaves out is the cluster's default. A topic that exists is left as it is. */
  create(topic: string, shape: NewTopicShape, configs: Readonly<Record<string, string>>): Promise<TopicShape>;
  /** Succeeds if the topic does not exist. */
  delete(topic: string): Promise<void>;
  /** A bounded number of the first and the last committed records, or a few records from one end of each partition. */
  sample(topic: string, end?: TopicEnd): Promise<Sample[]>;
}

/** A schema with the texts of its references. */
export interface RegisteredSchema extends SchemaSource {
  readonly id: number;
}

/** A lookup yields undefined for what does not exist. Other failures reject with `SchemaRegistryError`. */
export interface RegistryPort {
  latest(subject: string): Promise<RegisteredSchema | undefined>;
  schema(id: SchemaId, subject: string): Promise<SchemaSource | undefined>;
  /** Returns the id. */
  register(subject: string, schema: SchemaSource): Promise<number>;
  delete(subject: string): Promise<void>;
}

export interface Ports {
  readonly topics: TopicPort;
  readonly registry?: RegistryPort | undefined;
}

export function subjectOf(topic: string, role: "key" | "value"): string {
  return `${topic}-${role}`;
}
