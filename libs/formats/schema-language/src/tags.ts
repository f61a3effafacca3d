import { Budget } from "./budget";
import { listed } from "./incompatibility";
import { isArray, type Json, type JsonObject } from "./json-text";
import { SchemaError } from "./schema-error";

export interface SchemaEntity {
  readonly entityPath: string;
  readonly entityType: "sr_record" | "sr_field";
}

/** The tags as in the registry's HTTP API. */
export interface SchemaTags {
  readonly schemaEntity: SchemaEntity;
  readonly tags: readonly string[];
}

/** A record or a field in a schema that was read to be edited. */
export interface Taggable extends SchemaEntity {
  /** Another path that a request may use for it. */
  readonly otherPath?: string;
  /** Whether another place has the same tags, and lists them. */
  readonly isAlias?: boolean;
  read(): readonly string[];
  write(tags: readonly string[]): void;
}

export function tagsOf(places: readonly Taggable[]): SchemaTags[] {
  return places
    .filter(({ isAlias }) => !isAlias)
    .map(({ entityPath, entityType, read }) => ({ schemaEntity: { entityPath, entityType }, tags: read() }))
    .filter(({ tags }) => tags.length > 0);
}

/** Adds, then removes. @throws SchemaError if a path leads nowhere */
export function changeTags(
  places: readonly Taggable[],
  add: readonly SchemaTags[],
  remove: readonly SchemaTags[],
): void {
  const byPath = new Map<string, Taggable>();
  for (const path of ["otherPath", "entityPath"] as const) {
    for (const place of places.toReversed())
      byPath.set(`${place.entityType} ${place[path] ?? place.entityPath}`, place);
  }
  const budget = new Budget("changing the tags");
  const change = ({ schemaEntity: { entityType, entityPath }, tags }: SchemaTags, verb: "add" | "delete"): void => {
    const place = byPath.get(`${entityType} ${entityPath.replace(/^\./, "")}`);
    if (place === undefined) {
      const paths = places.filter((each) => each.entityType === entityType).map((each) => each.entityPath);
      throw new SchemaError(`the schema has no ${entityType} ${entityPath}; it has ${listed(paths) || "none"}`);
    }
    const all = new Set(place.read());
    budget.spend(all.size);
    for (const tag of tags) all[verb](tag);
    place.write([...all]);
  };
  for (const each of add) change(each, "add");
  for (const each of remove) change(each, "delete");
}

const TAGS = "confluent:tags";

/** Avro and JSON Schema keep tags in an attribute. `write` changes the object in place. */
export function taggableObject(object: JsonObject, entity: Omit<Taggable, "read" | "write">): Taggable {
  const attributes = object as Map<string, Json>;
  return {
    read() {
      const tags = attributes.get(TAGS);
      return isArray(tags) ? tags.filter((tag) => typeof tag === "string") : [];
    },
    write(tags) {
      if (tags.length === 0) attributes.delete(TAGS);
      else attributes.set(TAGS, tags);
    },
    ...entity,
  };
}
