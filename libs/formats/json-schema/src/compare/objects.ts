// The compatibility rules for objects. A rule returns the findings where the writer's schema allows an object that the
// reader's rejects, or an empty list. An object is open if it allows any value under the names that it does not list.
import { isArray, isObject, type Json, listed } from "@moldau/schema-language";
import type { Shape } from "../shape";
import { onlyRead, onlyWritten, type Part, rest, restOf, restriction } from "./content-model";
import { allRules, below, type Context, finding, type Found, type Rule } from "./rule";
import { bounds } from "./values";

/**
 * Compares each property that either side names. If only one side names it, it is compared with the other side's schema for
 * unnamed properties. A property that the reader requires must also be required by the writer, or have a default.
 */
const properties: Rule = (reader, writer, context) => {
  const { sides } = context;
  const [read, written] = [reader.members("properties"), writer.members("properties")];
  const needed = new Set(reader.list("required"));
  const writerRequires = new Set(writer.list("required"));
  return [...new Set([...written.keys(), ...read.keys()])].flatMap((key): Found => {
    const [inReader, inWriter] = [read.get(key), written.get(key)];
    const shape = inReader === undefined ? writer.shapeOf(inWriter!) : reader.shapeOf(inReader);
    const part: Part = { noun: "PROPERTY", name: `property ${key}`, path: `/properties/${key}`, shape };
    if (inReader === undefined)
      return othersIn(reader, key, context).flatMap((others) => onlyWritten(part, others, context));

    const hasDefault = shape.json.has("default") || (isObject(inReader) && inReader.has("default"));
    const required = (kind: string, path = part.path) =>
      needed.has(key) && !hasDefault
        ? finding(
            kind,
            path,
            `${part.name} is required in ${sides.reader}, but data of ${sides.writer} can lack it; it has to be optional or have a default`,
          )
        : [];
    if (inWriter !== undefined) {
      const changes = below(part.path, context.compare(shape, writer.shapeOf(inWriter)));
      return writerRequires.has(key)
        ? changes
        : [...required("REQUIRED_ATTRIBUTE_ADDED", `/required/${key}`), ...changes];
    }
    const others = othersIn(writer, key, context);
    if (others.length > 0) {
      return [
        ...others.flatMap((each) => onlyRead(part, each, context)),
        ...required("REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL"),
      ];
    }
    if (shape.kind === "true") return [];
    if (needed.has(key) && !hasDefault) return required("REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL");
    return finding(
      `${needed.has(key) ? "REQUIRED_PROPERTY_WITH_DEFAULT" : "OPTIONAL_PROPERTY"}_ADDED_TO_OPEN_CONTENT_MODEL`,
      part.path,
      `${part.name} is missing in ${sides.writer}, which is open and so allows any value under that name; ` +
        `this needs additionalProperties: false in ${sides.writer}, or the compatibilityPolicy LENIENT`,
    );
  });
};

/**
 * Returns the schemas that may apply to a property which the object does not name, or none if the object is open. There are
 * several if a pattern cannot be matched safely, since the change then has to be compatible either way.
 */
function othersIn(object: Shape, key: string, { patterns }: Context): Shape[] {
  const byPattern = object.members("patternProperties");
  const possible: Shape[] = [];
  for (const [pattern, json] of byPattern) {
    const matches = patterns.matches(pattern, key);
    if (matches !== false) possible.push(object.shapeOf(json));
    if (matches) return possible;
  }
  const others = restOf(restriction(object, "additionalProperties"), object.schema("unevaluatedProperties"));
  // Confluent's registry treats an object with patterns as closed to all other names.
  return others === undefined && byPattern.size === 0 ? [] : [...possible, others ?? object.shapeOf(false)];
}

function dependenciesOf(object: Shape, keyword: string): [string, Json][] {
  return [...object.members("dependencies"), ...object.members(keyword)];
}

const dependentNames: Rule = (reader, writer, { sides, budget }) => {
  const written = new Map(dependenciesOf(writer, "dependentRequired"));
  return dependenciesOf(reader, "dependentRequired").flatMap(([key, needed]) => {
    if (!isArray(needed)) return [];
    const inWriter = written.get(key);
    const writerRequires = new Set(isArray(inWriter) ? inWriter : []);
    budget.spend(needed.length + (isArray(inWriter) ? inWriter.length : 0));
    const more = needed.filter((name) => !writerRequires.has(name)).map(String);
    if (more.length === 0) return [];
    const listChange = writerRequires.size + more.length === needed.length ? "EXTENDED" : "CHANGED";
    const change = isArray(inWriter) ? listChange : "ADDED";
    const message = `property ${key} requires ${listed(more)} only in ${sides.reader}, which may require the same or less`;
    return finding(`DEPENDENCY_ARRAY_${change}`, `/dependencies/${key}`, message);
  });
};

const dependentSchemas: Rule = (reader, writer, context) => {
  const schemasOf = (object: Shape) => dependenciesOf(object, "dependentSchemas").filter(([, json]) => !isArray(json));
  const written = new Map(schemasOf(writer));
  return schemasOf(reader).flatMap(([key, json]) => {
    const path = `/dependencies/${key}`;
    if (written.has(key)) return below(path, context.compare(reader.shapeOf(json), writer.shapeOf(written.get(key)!)));
    return finding(
      "DEPENDENCY_SCHEMA_ADDED",
      path,
      `property ${key} has a dependent schema only in ${context.sides.reader}, which may require the same or less`,
    );
  });
};

export const objects = allRules(
  properties,
  dependentNames,
  dependentSchemas,
  rest("additionalProperties"),
  rest("unevaluatedProperties"),
  bounds("maxProperties", "minProperties"),
);
