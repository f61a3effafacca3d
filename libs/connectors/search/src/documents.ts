/**
 * Converts a record's value into a document that suits the mapping of its Elasticsearch or OpenSearch index. The conversion
 * walks the value and the mapping together. It also collects the fields that the mapping lacks, and the values that a mapped
 * type cannot hold exactly.
 */
import { addTo } from "@moldau/base";
import { cachedBySchema, DataError, fieldOf, isMap, isStruct, Schemas, setField } from "@moldau/connect";
import type { Schema, Value } from "@moldau/connect";
import { inField } from "@moldau/connectors-kit";
import { logicalTypeOf } from "@moldau/rows";
import { encodedValueOf, inferableValueOf, mappingOfNumber, mappingOfSchema, valueFor } from "./field-types";
import type { Loss, Mapping, Scalar } from "./field-types";

export interface DocumentOptions {
  readonly compactsMaps: boolean;
  readonly ignoresSchema: boolean;
}

/** What the conversion of a document has found out about the mapping. */
export interface Fit {
  /** Each path is a list of names. */
  readonly missing: { readonly path: readonly string[]; readonly mapping: Mapping; readonly hasDefault?: boolean }[];
  readonly losses: { readonly field: string; readonly type: string; readonly loss: Loss }[];
}

/** The position of a value in the document, with the mapping at that position. */
interface Place {
  readonly path: readonly string[];
  readonly mapping: Mapping | undefined;
  /** Whether a field that is missing here would be added to the mapping. */
  readonly isDynamic: boolean;
}

const DEPTH_MAX = 200;
const ISO_TIMESTAMP = /^\d{4}-\d\d-\d\dT\d\d:\d\d/;

const typeOf = cachedBySchema((schema: Schema) => ({ logical: inField("", () => logicalTypeOf(schema)) }));
const entriesSchemaOf = cachedBySchema((map: Schema & { type: "map" }) =>
  Schemas.array(Schemas.struct({ key: map.keys, value: map.values })),
);

/** Returns what `formatJson` prints as the document. `index` is undefined if its mapping cannot be read. @throws DataError */
export function documentOf(
  root: { readonly value: Value; readonly schema: Schema | undefined },
  index: Mapping | undefined,
  { compactsMaps, ignoresSchema }: DocumentOptions,
): Fit & { readonly document: Value } {
  const fit: Fit = { missing: [], losses: [] };

  /** Null values are visited too, because their schemas determine the mapping. */
  function convert(value: Value, schema: Schema | undefined, place: Place): Value {
    if (place.path.length > DEPTH_MAX) throw new DataError(`The document has more than ${DEPTH_MAX} levels.`);
    const logical = schema && typeOf(schema).logical;
    if (logical) return convertScalar({ value, schema, logical }, place);
    const items = schema?.type === "array" ? schema.items : undefined;
    if (Array.isArray(value) && value.length > 0) return (value as Value[]).map((item) => convert(item, items, place));
    if (items) return convert(null, items, place) ?? value;
    if (schema?.type === "struct" && (value === null || isStruct(value))) {
      const struct: Record<string, Value> = {};
      for (const { name, schema: own } of schema.fields)
        setField(struct, name, convert(value && fieldOf(value, name), own, childOf(place, name)));
      return value && struct;
    }
    if (!isStruct(value) && !(schema?.type === "map" && isMap(value)))
      return convertScalar({ value, schema, logical }, place);
    const map = schema?.type === "map" ? schema : undefined;
    const entries = isMap(value) ? [...value] : Object.entries(value);
    if (map && !(compactsMaps && map.keys.type === "string")) {
      const pairs = entries.map(([key, item]) => ({ key, value: item }));
      return convert(pairs, entriesSchemaOf(map), place);
    }
    // A JavaScript Date from a transform has no entries.
    if (entries.length === 0) return value;
    const object: Record<string, Value> = {};
    for (const [name, item = null] of entries as [string, Value][])
      setField(object, name, convert(item, map?.values, childOf(place, name)));
    return object;
  }

  function convertScalar(scalar: Scalar, { path, mapping, isDynamic }: Place): Value {
    const { value, schema, logical } = scalar;
    if (!mapping && isDynamic) {
      const wanted = schema && !ignoresSchema ? mappingOfSchema(schema, logical) : mappingOfNumber(scalar);
      // Where a template maps only some fields, the cluster recognizes timestamps in the other strings.
      const isRecognized = !logical && index?.properties && typeof value === "string" && ISO_TIMESTAMP.test(value);
      const hasDefault = (schema?.defaultValue ?? null) !== null;
      if (wanted && !isRecognized) fit.missing.push({ path, mapping: wanted, ...(hasDefault && { hasDefault }) });
    }
    if (value === null || path.length === 0) return value;
    // With schema.ignore, a logical type counts only for a field that is mapped as a date.
    const usesLogicalType = !ignoresSchema || mapping?.type?.startsWith("date");
    const own = usesLogicalType ? scalar : { value, schema, logical: undefined };
    const field = path.join(".");
    if (!mapping) return isDynamic ? inField(field, () => inferableValueOf(own)) : encodedValueOf(own);
    const { value: result, loss } = inField(field, () => valueFor(mapping, own));
    const { type = "object", coerce } = mapping;
    // No numeric type is wider than a double.
    if (loss && coerce === false && !(loss === "digits" && type === "double")) {
      throw new DataError(
        `The field ${field} is mapped as ${type}, which cannot hold its value. Reindex into an index with another type for it, or rename the field with ReplaceField.`,
      );
    }
    if (loss) fit.losses.push({ field, type, loss });
    return result;
  }

  return { document: convert(root.value, root.schema, { path: [], mapping: index, isDynamic: !!index }), ...fit };
}

/** A dot in a name separates objects. The parts of a type such as `geo_point` are not fields. */
function childOf(parent: Place, name: string): Place {
  const { type = "object", enabled, dynamic = parent.isDynamic } = parent.mapping ?? {};
  const mapping = propertyOf(parent.mapping, name);
  const dot = mapping ? -1 : name.indexOf(".");
  if (dot > 0 && parent.path.length <= DEPTH_MAX)
    return childOf(childOf(parent, name.slice(0, dot)), name.slice(dot + 1));
  const hasFields = type === "object" || type === "nested";
  const isDynamic = hasFields && enabled !== false && String(dynamic) === "true";
  return { path: [...parent.path, name], mapping, isDynamic };
}

function propertyOf({ properties }: Mapping = {}, name: string): Mapping | undefined {
  return properties && Object.hasOwn(properties, name) ? properties[name] : undefined;
}

/** The body of the request that adds the fields to `existing`. */
export function additionOf(missing: Fit["missing"], existing: Mapping | undefined, depth = 0): Mapping {
  const groups = new Map<string, Fit["missing"]>();
  for (const field of missing) {
    const name = field.path[depth];
    if (name === undefined) return field.mapping;
    addTo(groups, name, field);
  }
  const properties = [...groups].map(
    ([name, fields]) => [name, additionOf(fields, propertyOf(existing, name), depth + 1)] as const,
  );
  return { ...(existing?.type === "nested" && { type: "nested" }), properties: Object.fromEntries(properties) };
}
