// Resolves `$ref` in JSON Schemas. A document is one schema text. A resource is a document's root, or a subschema with its own
// `$id`, against which the references inside it are resolved.
import { Budget, isArray, isObject, type Json, type JsonObject } from "@moldau/schema-language";
import { type Draft, draftAt, formOf, subschemasOf } from "./keywords";
import { resolveUri } from "./uri";

/** The location of a subschema. */
export interface Place {
  readonly draft: Draft;
  /** The URI that its references are relative to. */
  readonly base: string;
  /** The schema that `#` stands for. */
  readonly resource: Json;
  /** The root of its document. */
  readonly root: Json;
  /** The path, for messages. */
  readonly path: string;
}

/** A schema and its references: all that a `$ref` can name. Nothing is ever fetched. */
export class Documents {
  private readonly places = new Map<Json, Place>();
  private readonly byUri = new Map<string, Json>();
  private readonly anchors = new Map<Json, Map<string, JsonObject>>();
  private readonly budget = new Budget("resolving the references");

  constructor(root: Json, references: readonly { name: string; json: Json }[]) {
    this.index(root, { draft: 7, base: "", resource: root, root, path: "#" });
    const { draft = 7, base: rootBase = "" } = this.places.get(root) ?? {};
    for (const { name, json } of references) {
      const base = this.uri(name, rootBase).document;
      this.index(json, { draft, base, resource: json, root: json, path: `${name}#` });
      this.byUri.set(base, json).set(this.uri(name, "").document, json);
    }
  }

  placeOf(schema: JsonObject): Place {
    return this.places.get(schema)!;
  }

  /** Dynamic references are followed like plain ones. */
  referenceIn(schema: JsonObject): string | undefined {
    const { draft } = this.placeOf(schema);
    const keyword = ["$ref", "$dynamicRef", "$recursiveRef"].find((each) => schema.has(each) && formOf(each, draft));
    const reference = keyword && schema.get(keyword);
    return typeof reference === "string" ? reference : undefined;
  }

  /** Returns undefined if the reference leads nowhere. A meta-schema stands for a schema that allows everything. */
  resolve(reference: string, from: Place): Json | undefined {
    const { document, fragment } = this.uri(reference, from.base);
    const resource =
      document === from.base
        ? from.resource
        : (this.byUri.get(document) ?? this.byUri.get(this.uri(reference, "").document));
    if (resource === undefined) return draftAt(document) === undefined ? undefined : true;
    if (fragment !== "" && !fragment.startsWith("/")) return this.anchors.get(resource)?.get(fragment);
    const keys = fragment
      .split("/")
      .slice(1)
      .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
    // Confluent's registry finds `definitions` under their newer name too.
    const find = (json: Json) =>
      at(json, keys) ?? (keys[0] === "$defs" ? at(json, keys.with(0, "definitions")) : undefined);
    // Generators for the older drafts give every subschema an id, and still mean the whole document by "#".
    const target = find(resource) ?? (reference.startsWith("#") && from.draft <= 7 ? find(from.root) : undefined);
    // A pointer can lead into a keyword that is not known to hold schemas.
    if (isObject(target)) this.index(target, { ...this.places.get(resource)!, path: reference });
    return target;
  }

  dynamicAnchorIn(resource: Json, name: string): JsonObject | undefined {
    const schema = this.anchors.get(resource)?.get(name);
    return schema?.get("$dynamicAnchor") === name ? schema : undefined;
  }

  /** Records the place, id and anchors of a subschema and of all subschemas inside it. */
  private index(schema: Json, outer: Place): void {
    if (!isObject(schema) || this.places.has(schema)) return;
    this.budget.spend(20);
    const place = this.identify(schema, { ...outer, draft: draftAt(schema.get("$schema")) ?? outer.draft });
    this.places.set(schema, place);
    for (const [keyword, value] of schema) {
      for (const [path, each] of subschemasOf(keyword, value, place.draft))
        this.index(each, { ...place, path: `${place.path}/${path}` });
    }
  }

  /** Notes the id and the anchors of a subschema. */
  private identify(schema: JsonObject, outer: Place): Place {
    const id = schema.get(outer.draft === 4 ? "id" : "$id");
    const { document, fragment } =
      typeof id === "string" ? this.uri(id, outer.base) : { document: outer.base, fragment: "" };
    const place = document === outer.base ? outer : { ...outer, base: document, resource: schema };
    if (place !== outer && !this.byUri.has(document)) this.byUri.set(document, schema);
    for (const anchor of [fragment, schema.get("$anchor"), schema.get("$dynamicAnchor")]) {
      if (typeof anchor !== "string" || anchor === "") continue;
      const known = this.anchors.get(place.resource) ?? new Map<string, JsonObject>();
      this.anchors.set(place.resource, known.set(anchor, schema));
    }
    return place;
  }

  private uri(reference: string, base: string) {
    this.budget.spend(1 + (reference.length + base.length) / 16);
    return resolveUri(reference, base);
  }
}

function at(json: Json | undefined, keys: readonly string[]): Json | undefined {
  return keys.reduce((value, key) => {
    if (isObject(value)) return value.get(key);
    return isArray(value) ? value[Number(key)] : undefined;
  }, json);
}
