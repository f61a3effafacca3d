// The content model says what an object allows beyond its named properties, or a tuple beyond its items: anything (open),
// nothing (closed), or what a schema describes (partially open). The functions here return the findings where the writer's
// schema allows such content and the reader's does not. A `Shape` is a subschema, whose kind is "true" or "false" if it allows
// everything or nothing.
import type { Shape } from "../shape";
import { below, type Context, differs, finding, type Found, type Rule, upperCase } from "./rule";

/** Returns undefined if the keyword is absent or `true`. */
export function restriction(shape: Shape, keyword: string): Shape | undefined {
  return shape.value(keyword) === true ? undefined : shape.schema(keyword);
}

/**
 * Returns the schema for the unnamed properties or items, or undefined if the model is open. `additionalProperties: {}`
 * counts as partially open, whereas `unevaluatedProperties: {}` counts as open.
 */
export function restOf(additional: Shape | undefined, unevaluated: Shape | undefined): Shape | undefined {
  return additional ?? (unevaluated?.kind === "true" ? undefined : unevaluated);
}

/** Returns the rule for `additionalProperties` or a similar keyword. */
export function rest(keyword: string, schemaOf = (shape: Shape) => restriction(shape, keyword)): Rule {
  return (reader, writer, context) => {
    const [read, written] = [schemaOf(reader), schemaOf(writer)];
    if (read === undefined || read.kind === "true" || written?.kind === "false") return [];
    const isClosed = read.kind === "false";
    if (!isClosed && written !== undefined && written.kind !== "true")
      return below(`/${keyword}`, context.compare(read, written));
    const { sides } = context;
    const message = `${keyword} ${differs(sides, isClosed ? "false" : "restricted", "wider")}; ${sides.reader} has to allow at least as much`;
    return finding(`${upperCase(keyword)}_${isClosed ? "REMOVED" : "NARROWED"}`, `/${keyword}`, message);
  };
}

/** A property or an item that only one schema names. */
export interface Part {
  readonly noun: "PROPERTY" | "ITEM";
  readonly name: string;
  readonly path: string;
  readonly shape: Shape;
}

/** Checks a part that only the writer names. `others` is the reader's schema for the parts that it does not name. */
export function onlyWritten({ noun, name, path, shape }: Part, others: Shape, context: Context): Found {
  const missing = `${name} is missing in ${context.sides.reader}`;
  if (shape.kind === "false") return [];
  if (others.kind === "false") {
    return finding(
      `${noun}_REMOVED_FROM_CLOSED_CONTENT_MODEL`,
      path,
      `${missing}, which allows no others; only an open content model can do without it`,
    );
  }
  const found = below(path, context.compare(others, shape));
  const message = `${missing}, whose schema for the others has to accept it then`;
  return found.length === 0
    ? []
    : [...found, ...finding(`${noun}_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path, message)];
}

/** Checks a part that only the reader names. `others` is the writer's schema for the parts that it does not name. */
export function onlyRead({ noun, name, path, shape }: Part, others: Shape, context: Context): Found {
  const found = below(path, context.compare(shape, others));
  const message = `${name} is missing in ${context.sides.writer}, so it has to accept all that is allowed for the others there`;
  return found.length === 0
    ? []
    : [...found, ...finding(`${noun}_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path, message)];
}
