import { entriesOf, fieldsOf } from "@moldau/base";
import { CodecError, type SchemaId, type SchemaSource } from "@moldau/schema-codecs";
import { checkOptions } from "./check-options";
import { LookupCache, type Lookup } from "./lookup-cache";
import { memoryRegistryAt } from "./memory-registry";
import type { RegistryOptions, Schema, SchemaReference, SchemaVersion } from "./api";
import type { SchemaRegistryError } from "./registry-error";
import { RegistryHttp } from "./registry-http";

const OPTIONS: Record<keyof RegistryOptions, 1> = {
  url: 1,
  auth: 1,
  tls: 1,
  lookup: 1,
  timeoutMs: 1,
  latestTtlMs: 1,
  cacheBytesMax: 1,
};

const REFERENCES_MAX = 1000;

/**
 * Creates a client for Moldau's schema registry, or for any registry with Confluent's API. It connects on its first
 * request.
 */
export function createRegistryClient(options: RegistryOptions): RegistryClient {
  checkOptions("createRegistryClient", options, OPTIONS);
  return new RegistryClient(options);
}

/**
 * A schema registry client. Its methods send a request each time, and reject with `SchemaRegistryError`. Serializers
 * cache their lookups in it.
 */
export class RegistryClient {
  readonly latestTtlMs: number;
  private readonly http: Pick<RegistryHttp, "request" | "close">;
  private readonly answers: LookupCache;

  constructor(options: RegistryOptions) {
    this.http = memoryRegistryAt(options.url) ?? new RegistryHttp(options);
    this.answers = new LookupCache(options.cacheBytesMax ?? 64 * 1024 * 1024);
    this.latestTtlMs = options.latestTtlMs ?? 60_000;
  }

  /**
   * Sends a request to any route of the API. Failed requests are retried, so identify a version to delete by its
   * number.
   */
  request<T>(method: string, path: string, body?: object): Promise<T> {
    return this.http.request(method, path, body, traceparents.get(this)) as Promise<T>;
  }

  /** `shared: false` omits the subjects of topics that another tenant owns. */
  subjects(options: { subjectPrefix?: string; deleted?: boolean; shared?: boolean } = {}): Promise<string[]> {
    const shared = options.shared === false && "false";
    return this.request("GET", `/subjects${query({ ...options, shared })}`);
  }

  versions(subject: string): Promise<number[]> {
    return this.request("GET", `${pathOf(subject)}/versions`);
  }

  version(
    subject: string,
    version: number | "latest" = "latest",
    options: { deleted?: boolean } = {},
  ): Promise<SchemaVersion> {
    return this.request("GET", `${pathOf(subject)}/versions/${encodeURIComponent(version)}${query(options)}`);
  }

  /** Fetches a schema by its id or GUID. `subject` selects the context in which the id is looked up. */
  schema({ id, guid }: SchemaId, subject?: string): Promise<Schema & Partial<SchemaVersion>> {
    if (guid !== undefined) return this.request("GET", `/schemas/guids/${encodeURIComponent(guid)}`);
    return this.request("GET", `/schemas/ids/${encodeURIComponent(id)}${query({ subject })}`);
  }

  /**
   * Adds a version, unless the subject already has this schema. References that carry their `schema` are registered
   * first.
   */
  async register(subject: string, given: Schema, options: { normalize?: boolean } = {}): Promise<SchemaVersion> {
    const schema = await this.linked(given, subject, (...each) => this.register(...each, options));
    const path = `${pathOf(subject)}/versions${query(options)}`;
    const answer = await this.request<Pick<SchemaVersion, "id"> & Partial<SchemaVersion>>(
      "POST",
      path,
      contentOf(schema),
    );
    const { version } = answer;
    // Older registries respond with the id alone.
    return version ? { ...fieldsOf(schema), ...answer, subject, version } : this.lookUp(subject, schema, options);
  }

  async lookUp(subject: string, given: Schema, options: { normalize?: boolean } = {}): Promise<SchemaVersion> {
    const schema = await this.linked(given, subject, (...each) => this.lookUp(...each, options));
    return this.request("POST", pathOf(subject) + query(options), contentOf(schema));
  }

  /** Checks whether `register` would accept the schema, and returns the reasons if it would not. */
  async check(
    subject: string,
    schema: Schema,
    options: { normalize?: boolean } = {},
  ): Promise<{ isCompatible: boolean; messages: string[] }> {
    const path = `/compatibility${pathOf(subject)}/versions${query({ verbose: true, ...fieldsOf(options) })}`;
    const answer = await this.request<{ is_compatible: boolean; messages?: string[] }>("POST", path, contentOf(schema));
    return { isCompatible: answer.is_compatible, messages: answer.messages ?? [] };
  }

  /**
   * Deletes one version or all versions, and returns their numbers. `permanent` applies to versions that have already
   * been soft-deleted.
   */
  async delete(
    subject: string,
    { version, permanent }: { version?: number; permanent?: boolean } = {},
  ): Promise<number[]> {
    const path = version === undefined ? pathOf(subject) : `${pathOf(subject)}/versions/${encodeURIComponent(version)}`;
    return [await this.request<number | number[]>("DELETE", path + query({ permanent }))].flat();
  }

  /**
   * Returns the schema with the texts of all schemas that it references. `subject` is the schema's own subject, whose
   * context the references share.
   */
  async withReferences(schema: Schema, subject: string = ""): Promise<SchemaSource> {
    if (typeof schema.schema !== "string") {
      throw new CodecError(
        "schema",
        "a schema must be an object with its text, such as { schema: JSON.stringify(avro) }",
      );
    }
    const references: { name: string; schema: string }[] = [];
    const seen = new Set<string>();
    const follow = async (from: Schema, fromSubject: string): Promise<void> => {
      for (const { name, subject: named, version, schema: carried } of from.references ?? []) {
        if (seen.has(name)) continue;
        seen.add(name);
        if (seen.size > REFERENCES_MAX) {
          throw new CodecError("schema", `the schema has more than ${REFERENCES_MAX} references`);
        }
        const qualified = inContextOf(fromSubject, named);
        const found =
          carried ??
          (await this.cached(`version ${version} ${qualified}`, {
            ask: () => this.version(qualified, version, { deleted: version > 0 }),
            sizeOf: (answer) => 2 * answer.schema.length,
            ttlMs: this.latestTtlMs,
          }));
        await follow(found, qualified);
        references.push({ name, schema: found.schema });
      }
    };
    await follow(schema, subject);
    return { schemaType: schema.schemaType, schema: schema.schema, references };
  }

  /**
   * Returns the schema with each reference carrying its own schema, at any depth, so that it can be registered in an
   * empty registry.
   */
  selfContained(schema: Schema, subject: string = ""): Promise<Schema> {
    const complete = async (from: Schema, fromSubject: string, outer: readonly string[]): Promise<Schema> => {
      const references: SchemaReference[] = [];
      for (const { name, subject: named, version, schema: carried } of from.references ?? []) {
        const qualified = inContextOf(fromSubject, named);
        const key = `${version} ${qualified}`;
        if (outer.includes(key)) throw new CodecError("schema", `the reference ${name} is circular`);
        const found = carried ?? (await this.version(qualified, version, { deleted: version > 0 }));
        references.push({ name, subject: named, version, schema: await complete(found, qualified, [...outer, key]) });
      }
      return { ...contentOf(from), references: from.references && references };
    };
    return complete(schema, subject, []);
  }

  /** Looks up a value in the cache that all serializers of this client share. */
  cached<T>(key: string, question: Lookup<T>): Promise<T> {
    return this.answers.get(key, question);
  }

  /** Closes the connections. Idle connections do not keep the process alive. */
  close(): void {
    this.http.close();
  }

  /** Replaces each reference that carries its schema with the version that the schema has in this registry. */
  private async linked(
    schema: Schema,
    subject: string,
    locate: (subject: string, schema: Schema) => Promise<SchemaVersion>,
  ): Promise<Schema> {
    if (!schema.references?.some((reference) => reference.schema)) return schema;
    const references: SchemaReference[] = [];
    for (const each of schema.references) {
      const { schema: carried, ...reference } = fieldsOf(each);
      const qualified = inContextOf(subject, reference.subject);
      // Registering needs write permission on the referenced subject, so a version that is in place is left alone.
      const known =
        carried && reference.version > 0 && (await this.version(qualified, reference.version).catch(unlessMissing));
      const isInPlace = !carried || (known && known.schema === carried.schema);
      references.push(isInPlace ? reference : { ...reference, version: (await locate(qualified, carried)).version });
    }
    return { ...fieldsOf(schema), references };
  }
}

function unlessMissing(error: unknown): undefined {
  if ((error as SchemaRegistryError).status !== 404) throw error;
}

/** A reference shares the context of the subject that refers to it, unless it names its own. */
function inContextOf(subject: string, referenced: string): string {
  return referenced.startsWith(":.") ? referenced : (/^:\.[^:]*:/.exec(subject)?.[0] ?? "") + referenced;
}

function pathOf(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`;
}

function query(parameters: Record<string, string | boolean | undefined>): string {
  const given = entriesOf(parameters).flatMap(([name, value]) => (value ? `${name}=${encodeURIComponent(value)}` : []));
  return given.length === 0 ? "" : `?${given.join("&")}`;
}

/** Returns a schema's request body. It omits the id and the version, which would request an import. */
function contentOf({ schemaType, schema, references, metadata, ruleSet }: Schema): Schema {
  return {
    schemaType,
    schema,
    references: references?.map(({ name, subject, version }) => ({ name, subject, version })),
    metadata: metadata && fieldsOf(metadata),
    ruleSet: ruleSet && fieldsOf(ruleSet),
  };
}

const traceparents = new WeakMap<RegistryClient, string>();

/**
 * Returns a view of a client, with the same cache and connections, whose requests carry this W3C traceparent. By default they
 * carry the current span of `@opentelemetry/api`, if the program uses that package.
 */
export function registryInTrace(registry: RegistryClient, traceparent: string): RegistryClient {
  const view = Object.create(registry) as RegistryClient;
  traceparents.set(view, traceparent);
  return view;
}
