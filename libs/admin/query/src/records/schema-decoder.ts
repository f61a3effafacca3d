// Decodes keys or values that name their schema in a registry, for `moldau query`. Each record is read with its own version,
// and resolved against the subject's latest one (`target`). Each schema's types are added to the shapes, from which the column
// types are chosen.
import { isRegistryError } from "@moldau/admin-kit";
import { BoundedMap } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import { resolvedRowSchema } from "@moldau/row-formats";
import { ValueError } from "@moldau/rows";
import {
  type Codec,
  type CompiledSchema,
  compileSchema,
  readFrame,
  type SchemaId,
  type SchemaSource,
} from "@moldau/schema-codecs";
import type { RegistryClient } from "@moldau/serdes";
import { datumReader, declare, logicalTypeReader } from "../columns/schema-types";
import type { Datum } from "../columns/shape";
import { parseJsonBytes } from "./json-bytes";
import type { PartShapes } from "./part-shapes";

/** Producers choose the ids, so their number is not bounded otherwise. */
const VERSIONS_MAX = 256;

interface Version {
  readonly source: SchemaSource;
  readonly compiled: CompiledSchema;
  /** One for each Protobuf message. */
  readonly readers: Map<Codec, (payload: Uint8Array) => Datum>;
}

export class SchemaDecoder {
  /** Null for a schema that the registry lacks. */
  private readonly versions = new BoundedMap<number | string, Version | null>(VERSIONS_MAX);
  private latest: Promise<SchemaSource | undefined> | undefined;
  private target: SchemaSource | undefined;

  constructor(
    private readonly registry: RegistryClient,
    private readonly subject: string,
    private readonly shapes: PartShapes,
  ) {}

  /** Returns a promise only if the record names a new schema. Fails with `CodecError`, `ValueError` or `SchemaRegistryError`. */
  decode(bytes: Uint8Array, { headers }: IncomingRecord): { datum: Datum } | Promise<{ datum: Datum }> {
    const { schemaId, open } = readFrame(bytes, { isKey: this.shapes.part === "key", headers });
    const id = schemaId.guid ?? schemaId.id;
    const read = (version: Version | null) => {
      if (version === null) throw new ValueError(`the registry has no schema ${id}`);
      const { codec, payload } = open(version.compiled);
      if (!version.readers.has(codec)) version.readers.set(codec, this.readerOf(version.source, codec));
      return { datum: version.readers.get(codec)!(payload) };
    };
    const known = this.versions.get(id);
    return known === undefined ? this.load(schemaId).then(read) : read(known);
  }

  /** Gives the table the columns of the subject's latest version, which no record may have yet. */
  async declareLatest(): Promise<void> {
    const source = await this.latestSource();
    if (source) this.readerOf(source, compileSchema(source).codec());
  }

  latestSource(): Promise<SchemaSource | undefined> {
    const { registry, subject } = this;
    const load = async () => {
      const version = await registry.version(subject).catch(unless(404));
      return version && registry.withReferences(version, subject);
    };
    return (this.latest ??= load());
  }

  async sourceOf(schemaId: SchemaId): Promise<SchemaSource | undefined> {
    const { registry, subject } = this;
    // The producer may have used another subject.
    const schema =
      (await registry.schema(schemaId, subject).catch(unless(403, 404))) ??
      (await registry.schema(schemaId).catch(unless(404)));
    return schema && registry.withReferences(schema, schema.subject ?? subject);
  }

  private async load(schemaId: SchemaId): Promise<Version | null> {
    const source = await this.sourceOf(schemaId);
    const version = source ? { source, compiled: compileSchema(source), readers: new Map() } : null;
    if (version && !this.target) {
      this.target = await this.latestSource().catch(unless(403));
      // A Protobuf file does not say which of its messages the topic has.
      if (this.target && !version.compiled.hasMessages) await this.declareLatest();
    }
    this.versions.set(schemaId.guid ?? schemaId.id, version);
    return version;
  }

  private readerOf(source: SchemaSource, codec: Codec): (payload: Uint8Array) => Datum {
    const isJson = source.schemaType === "JSON";
    const { type, read } = resolvedRowSchema(source, codec, this.target, { isExact: true, addsDefaults: true });
    declare(this.shapes.of(type.kind === "STRUCT"), type, isJson ? "json-schema" : "schema");
    if (isJson) {
      const convert = logicalTypeReader(type);
      return (payload) => convert(parseJsonBytes(payload).datum);
    }
    const datumOf = datumReader(type);
    return (payload) => datumOf(read(payload));
  }
}

function unless(...statuses: number[]): (error: unknown) => undefined {
  return (error) => {
    if (!isRegistryError(error) || !statuses.includes(error.status)) throw error;
  };
}
