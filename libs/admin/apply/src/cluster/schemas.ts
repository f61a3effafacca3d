// The driver of `moldau apply` for the subjects of a schema registry. A resource has the fields `schema` (the latest version)
// and `compatibility`. A schema may refer to one that the same run has yet to register. The registry cannot check such a
// schema, so its compatibility is checked locally.
import {
  compareSchemas,
  type RegistryClient,
  type Schema,
  type SchemaReference,
  type SchemaVersion,
} from "@moldau/serdes";
import { type Change, fieldsFrom, keyOf, type Resource } from "../planner/resource";
import { type Driver, newValues } from "./driver";
import { statusOf, unlessNotFound } from "./json-api";

/** The field `schema` of a resource, as JSON. A reference without a version follows its subject. */
export interface SchemaField extends Omit<Schema, "references"> {
  readonly references: readonly { name: string; subject: string; version?: number | undefined }[];
}

/** The version of a reference whose schema this run is going to register. */
const UNREGISTERED = -1;
const configPath = (subject: string): string => `/config/${encodeURIComponent(subject)}`;
const isRegistered = ({ references = [] }: Schema): boolean =>
  references.every(({ version }) => version !== UNREGISTERED);

export class SchemaDriver implements Driver {
  constructor(
    private readonly registry: () => RegistryClient,
    private readonly declared: ReadonlyMap<string, Resource>,
  ) {}

  list(): Promise<string[]> {
    // The subjects of a shared topic are declared by its owner.
    return this.registry().subjects({ subjectPrefix: ":*:", shared: false });
  }

  async read(subject: string, declared?: Resource): ReturnType<Driver["read"]> {
    const latest = await this.latest(subject);
    if (latest === undefined) return undefined;
    // Only the registry knows which texts are the same schema.
    const match = declared && (await this.lookUp(subject, await this.resolved(declared)));
    const isCurrent = match?.version === latest.version;
    const schema = isCurrent ? declared!.fields.schema : JSON.stringify(await this.fieldOf(latest));
    return {
      fields: fieldsFrom({ compatibility: await this.levelAt(configPath(subject)), schema }),
      // A subject that was soft-deleted continues with the next version.
      origin: String(latest.version === 1 ? 1 : (await this.registry().versions(subject))[0]),
      needs: latest.references?.map((reference) => reference.subject),
      warning:
        !declared && latest.version > 1
          ? `all versions up to ${latest.version} are soft-deleted, including those that others registered`
          : undefined,
      obstacle:
        match && !isCurrent
          ? `this is version ${match.version}, but the latest is ${latest.version}; declare that one, or remove the later versions with moldau schema delete`
          : undefined,
    };
  }

  async check(change: Change, plan: readonly Change[]): Promise<void> {
    const { name, declared, observed } = change;
    if (declared === undefined) return this.checkUnused(name, plan);
    const { schema: isNew, compatibility } = newValues(change);
    if (!isNew) return;
    const registry = this.registry();
    const schema = await this.resolved(declared);
    const after = await registry.withReferences(schema, name);
    // This parses the schema, which a registry does not do for a subject without versions.
    compareSchemas({ before: after, after });
    if (observed === undefined) return;
    const reject = (reasons: readonly string[]) =>
      new Error(`the schema is incompatible with an earlier version: ${reasons.join("; ")}`);
    if (compatibility === undefined && isRegistered(schema)) {
      const { isCompatible, messages } = await registry.check(name, schema);
      if (!isCompatible) throw reject(messages.filter((message) => !/^\{(oldSchema:|validateFields)/.test(message)));
      return;
    }
    // The registry cannot check against a level or a reference that it does not have yet.
    const level =
      (compatibility === undefined ? observed.fields.compatibility : compatibility) ?? (await this.levelAt("/config"))!;
    if (level === "NONE") return;
    const versions = await registry.versions(name);
    const comparedVersions = level.endsWith("TRANSITIVE") ? versions : versions.slice(-1);
    for (const version of comparedVersions) {
      const before = await registry.withReferences(await registry.version(name, version), name);
      const { backward, forward } = compareSchemas({ before, after });
      const reasons = [
        ...(level.startsWith("FORWARD") ? [] : backward),
        ...(level.startsWith("BACKWARD") ? [] : forward),
      ];
      if (reasons.length > 0) throw reject(reasons);
    }
  }

  async write(change: Change): Promise<void> {
    const { name, declared } = change;
    const registry = this.registry();
    // After a soft deletion, records with these schemas stay readable.
    if (declared === undefined) return void (await registry.delete(name).catch(unlessNotFound));
    const { schema, compatibility } = newValues(change);
    if (compatibility) await registry.request("PUT", configPath(name), { compatibility });
    else if (compatibility === null) await this.resetLevel(name);
    if (schema) await registry.register(name, await this.resolved(declared));
  }

  /** The declared schema with the texts of its references. */
  async sourceOf(declared: Resource): Promise<object> {
    return this.registry().withReferences(await this.resolved(declared), declared.name);
  }

  /** Resets the compatibility level. The API can delete only a subject's whole configuration, so the other keys are written back. */
  private async resetLevel(subject: string): Promise<void> {
    const registry = this.registry();
    const stored = await registry.request<object>("GET", configPath(subject));
    const others = Object.entries(stored).filter(([key]) => key !== "compatibilityLevel");
    await registry.request("DELETE", configPath(subject));
    if (others.length > 0) await registry.request("PUT", configPath(subject), Object.fromEntries(others));
  }

  /** Rejects the deletion of a subject to which a remaining schema refers, in the files or in the registry. */
  private async checkUnused(subject: string, plan: readonly Change[]): Promise<void> {
    const registry = this.registry();
    const users = [...this.declared.values()]
      .filter(({ type, needs }) => type === "schema" && needs?.includes(subject))
      .map(({ name }) => name);
    for (const version of await registry.versions(subject)) {
      for (const id of await registry.request<number[]>(
        "GET",
        `/subjects/${encodeURIComponent(subject)}/versions/${version}/referencedby`,
      )) {
        users.push(...(await registry.request<string[]>("GET", `/schemas/ids/${id}/subjects`)));
      }
    }
    const user = users.find(
      (each) => !plan.some(({ type, name, action }) => type === "schema" && name === each && action === "delete"),
    );
    if (user !== undefined)
      throw new Error(`the subject ${user} refers to it; declare it again, or delete that subject too`);
  }

  /**
   * Returns the declared schema with a version for each reference. A reference to a declared schema that the registry lacks
   * gets the version `UNREGISTERED`, and includes that schema. `outer` lists the subjects that led here, to detect a cycle.
   */
  private async resolved({ name, fields }: Resource, outer: readonly string[] = []): Promise<Schema> {
    if (outer.includes(name)) throw new Error(`the references are circular: ${[...outer, name].join(", ")}`);
    const field = JSON.parse(fields.schema!) as SchemaField;
    const references: SchemaReference[] = [];
    for (const reference of field.references) {
      const { subject, version } = reference;
      const target = this.declared.get(keyOf({ type: "schema", name: subject }));
      const stored =
        target && version === undefined
          ? undefined
          : await this.registry().version(subject, version).catch(unlessNotFound);
      if (stored) {
        references.push({ ...reference, version: stored.version });
        continue;
      }
      if (!target || (version !== undefined && version !== (await this.nextVersion(subject)))) {
        throw new Error(
          `it refers to ${version ? `version ${version} of ` : ""}the subject ${subject}, which is neither registered nor declared`,
        );
      }
      const schema = await this.resolved(target, [...outer, name]);
      const found = await this.lookUp(subject, schema);
      references.push(
        found ? { ...reference, version: found.version } : { ...reference, version: UNREGISTERED, schema },
      );
    }
    return { ...field, references };
  }

  /** Converts a registered version to the form in which files declare it. */
  private async fieldOf({
    schemaType = "AVRO",
    schema,
    references = [],
    metadata,
    ruleSet,
  }: SchemaVersion): Promise<SchemaField> {
    // A reference to the latest version omits the number, because another registry numbers its versions differently.
    const portable = references.map(async ({ name, subject, version }) => ({
      name,
      subject,
      version: (await this.latest(subject))?.version === version ? undefined : version,
    }));
    return { schemaType, schema, references: await Promise.all(portable), metadata, ruleSet };
  }

  private async nextVersion(subject: string): Promise<number> {
    return ((await this.latest(subject))?.version ?? 0) + 1;
  }

  private latest(subject: string): Promise<SchemaVersion | undefined> {
    return this.registry().version(subject).catch(unlessNotFound);
  }

  /**
   * Returns the subject's version with this schema, or undefined if there is none or the schema is invalid. `check` reports
   * why it is invalid.
   */
  private async lookUp(subject: string, schema: Schema): Promise<SchemaVersion | undefined> {
    if (!isRegistered(schema)) return undefined;
    return this.registry()
      .lookUp(subject, schema)
      .catch((error: unknown) => (statusOf(error) === 422 ? undefined : unlessNotFound(error)));
  }

  private async levelAt(path: string): Promise<string | undefined> {
    return (await this.registry().request<{ compatibilityLevel?: string }>("GET", path).catch(unlessNotFound))
      ?.compatibilityLevel;
  }
}
