// Ports without a cluster, for tests of SQL.
import type { SchemaSource } from "@moldau/schema-codecs";
import type { Ports, RegisteredSchema, RegistryPort, Sample, TopicConfigs, TopicPort, TopicShape } from "./ports";

export class MemoryTopics implements TopicPort {
  readonly shapes = new Map<string, TopicShape>();
  readonly settings = new Map<string, Readonly<Record<string, string>>>();
  readonly samples = new Map<string, Sample[]>();

  async describe(topic: string): Promise<TopicShape | undefined> {
    return this.shapes.get(topic);
  }

  async list(): Promise<string[]> {
    return [...this.shapes.keys()];
  }

  async configs(topic: string): Promise<TopicConfigs> {
    return { values: this.settings.get(topic) ?? {} };
  }

  async create(
    topic: string,
    { partitions = 1, replicas = 1 }: Partial<TopicShape>,
    configs = {},
  ): Promise<TopicShape> {
    if (!this.shapes.has(topic)) {
      this.shapes.set(topic, { partitions, replicas });
      this.settings.set(topic, configs);
    }
    return this.shapes.get(topic)!;
  }

  async delete(topic: string): Promise<void> {
    this.shapes.delete(topic);
    this.samples.delete(topic);
  }

  async sample(topic: string): Promise<Sample[]> {
    return this.samples.get(topic) ?? [];
  }
}

/** A schema registry in memory. It does not check the compatibility of versions. */
export class MemoryRegistry implements RegistryPort {
  private readonly schemas = new Map<number, RegisteredSchema>();
  private readonly subjects = new Map<string, RegisteredSchema>();

  async latest(subject: string): Promise<RegisteredSchema | undefined> {
    return this.subjects.get(subject);
  }

  async schema({ id }: { id?: number | undefined }): Promise<SchemaSource | undefined> {
    return id === undefined ? undefined : this.schemas.get(id);
  }

  /** A test can choose the id. */
  async register(subject: string, schema: SchemaSource, chosenId?: number): Promise<number> {
    const latest = this.subjects.get(subject);
    if (chosenId === undefined && latest?.schema === schema.schema) return latest.id;
    let id = chosenId ?? 1;
    while (chosenId === undefined && this.schemas.has(id)) id++;
    const registered = { ...schema, id };
    this.schemas.set(id, registered);
    this.subjects.set(subject, registered);
    return id;
  }

  async delete(subject: string): Promise<void> {
    this.subjects.delete(subject);
  }
}

export interface MemoryPorts extends Ports {
  readonly topics: MemoryTopics;
  readonly registry: MemoryRegistry;
}

export function memoryPorts(): MemoryPorts {
  return { topics: new MemoryTopics(), registry: new MemoryRegistry() };
}
