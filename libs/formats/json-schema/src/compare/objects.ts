import { isArray, isObject, type Json, listed } from "@moldau/schema-language";
import type { Shape } from "../shape";
import { onlyRead, onlyWritten, type Part, rest, restOf, restriction } from "./content-model";
import { allRules, below, type Context, finding, type Found, type Rule } from "./rule";
import { bounds } from "./values";

const properties: Rule = (reader, writer, context) => {
  const { sides } = context;
  const [read, written] = [reader.members("properties"), writer.members("properties")];
  const needed = new Set(reader.list("required"));
  const promised = new Set(writer.list("required"));
  return [...new Set([...written.keys(), ...read.keys()])].flatMap((key): Found => {
    const [ours, theirs] = [read.get(key), written.get(key)];
    const shape = ours === undefined ? writer.shapeOf(theirs!) : reader.shapeOf(ours);
    const part: Part = { noun: "PROPERTY", name: `property ${key}`, path: `/properties/${key}`, shape };
    if (ours === undefined)
      return othersIn(reader, key, context).flatMap((others) => onlyWritten(part, others, context));

    const hasDefault = shape.json.has("default") || (isObject(ours) && ours.has("default"));
    const required = (kind: string, path = part.path) =>
      needed.has(key) && !hasDefault
        ? finding(
            kind,
            path,
            `${part.name} is required in ${sides.reader}, but data of ${sides.writer} can lack it; it has to be optional or have a default`,
          )
        : [];
    if (theirs !== undefined) {
      const changes = below(part.path, context.compare(shape, writer.shapeOf(theirs)));
      return promised.has(key) ? changes : [...required("REQUIRED_ATTRIBUTE_ADDED", `/required/${key}`), ...changes];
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
 * The schema for a property that an object does not name; none if the object is open. Several if a pattern cannot be
 * matched safely, since the change then has to be compatible either way.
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
    const theirs = written.get(key);
    const promised = new Set(isArray(theirs) ? theirs : []);
    budget.spend(needed.length + (isArray(theirs) ? theirs.length : 0));
    const more = needed.filter((name) => !promised.has(name)).map(String);
    if (more.length === 0) return [];
    const listChange = promised.size + more.length === needed.length ? "EXTENDED" : "CHANGED";
    const change = isArray(theirs) ? listChange : "ADDED";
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
