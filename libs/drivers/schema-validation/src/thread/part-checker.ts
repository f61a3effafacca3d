import { CodecError, readFrame, type RecordPart, type SchemaId, subjectName } from "@moldau/schema-codecs";
import { type RegisteredSchema, RegistryError } from "@moldau/schemas";
import type { BatchToCheck } from "../messages";
import type { PartRule } from "../schema-rules";
import type { KnownSchemas } from "./known-schemas";

/** Checks the keys, or the values, of one batch. */
export class PartChecker {
  /** Whether a newer state of the registry could change a result. */
  missesSchema = false;
  /** Whether this registry does not cover the topic: it lacks a subject, or an id that would determine the subject. */
  missesSubject = false;
  /** The versions with each id, by subject. A batch rarely has more than one id. */
  readonly #versions = new Map<number | string, Map<string, RegisteredSchema>>();
  readonly #subjects = new Map<string | undefined, string>();

  constructor(
    readonly rule: PartRule,
    private readonly batch: BatchToCheck,
    private readonly schemas: KnownSchemas,
  ) {}

  /** Returns undefined if the bytes are valid. */
  problemOf(bytes: Uint8Array, headers: RecordPart["headers"]): string | undefined {
    const { isKey, strategy, checksPayload } = this.rule;
    let schemaId: SchemaId | undefined;
    try {
      const frame = readFrame(bytes, { isKey, headers });
      schemaId = frame.schemaId;
      const versions = this.#versionsWith(schemaId);
      let recordName: string | undefined;
      // The other strategies derive the subject from the record type's name. Any version with this id can tell that name.
      if (strategy !== "topic") {
        const [any] = versions.values();
        this.missesSubject ||= any === undefined;
        if (any === undefined) return this.#miss(schemaId, "is not registered");
        recordName = frame.open(this.schemas.compiled(any)).codec.name;
      }
      const subject = this.#subjectFor(recordName);
      const version = versions.get(subject);
      if (version === undefined) return this.#miss(schemaId, `is not registered under the subject ${subject}`);
      if (version.deleted) return this.#miss(schemaId, `was deleted from the subject ${subject}`);
      if (!checksPayload) return undefined;
      const { codec, payload } = frame.open(this.schemas.compiled(version));
      codec.check(payload);
      return undefined;
    } catch (error) {
      if (error instanceof RegistryError) return this.#miss(schemaId!, `is incomplete: ${error.message}`);
      if (!(error instanceof CodecError)) throw error;
      if (schemaId === undefined) return error.message;
      return `${this.#sentence(error.kind === "data" ? "does not fit" : "cannot be checked with", schemaId)}: ${error.message}`;
    }
  }

  #versionsWith(schemaId: SchemaId): Map<string, RegisteredSchema> {
    const key = schemaId.guid ?? schemaId.id;
    let bySubject = this.#versions.get(key);
    if (bySubject === undefined) {
      this.#versions.set(key, (bySubject = new Map()));
      for (const version of this.schemas.versionsWith(schemaId, this.batch.rules.context)) {
        if (!version.deleted || !bySubject.has(version.subject)) bySubject.set(version.subject, version);
      }
    }
    return bySubject;
  }

  #subjectFor(recordName: string | undefined): string {
    let subject = this.#subjects.get(recordName);
    if (subject === undefined) {
      const { topic, rules } = this.batch;
      const name = subjectName(this.rule.strategy, { topic, isKey: this.rule.isKey }, recordName);
      subject = this.schemas.targetOf(rules.context + name);
      this.#subjects.set(recordName, subject);
      this.missesSubject ||= !this.schemas.hasSubject(subject);
    }
    return subject;
  }

  /** Describes a problem that a newer state of the registry could resolve, and records that there was one. */
  #miss(schemaId: SchemaId, fault: string): string {
    this.missesSchema = true;
    return `${this.#sentence("names", schemaId)}, which ${fault.slice(0, 1000)}`;
  }

  #sentence(verb: string, { id, guid }: SchemaId): string {
    return `the ${this.rule.isKey ? "key" : "value"} ${verb} schema ${guid ?? id}`;
  }
}
