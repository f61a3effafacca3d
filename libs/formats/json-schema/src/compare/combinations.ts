// The compatibility rules for combinations of subschemas. A `Shape` is a subschema with one kind of restriction. Its `parts`
// are set if the combination is only implied, as by a list of types. A comparison returns the findings where the writer's
// schema allows data that the reader's rejects, so an empty list means compatible.
import type { Budget } from "@moldau/schema-language";
import type { Shape } from "../shape";
import { type Context, differs, finding, type Found, type Rule } from "./rule";
import { fingerprint } from "./values";

/** The rule for `allOf`, `anyOf` and `oneOf` on both sides: each branch needs a partner of its own, in any order. */
export const combined: Rule = (reader, writer, context) => {
  const { sides, budget } = context;
  const read = distinctBranches(reader, budget);
  const written = distinctBranches(writer, budget);
  // The kind of combination may change only where that cannot narrow the schema. With a single branch, all kinds mean the same.
  const extendsSingleBranch = written.length === 1 && (read.length === 1 || reader.kind === "oneOf");
  const keepsOneCondition = read.length === 1 && writer.kind === "allOf";
  const isWider = reader.kind === "anyOf" || extendsSingleBranch || keepsOneCondition;
  if (reader.kind !== writer.kind && !isWider) {
    return finding(
      "COMBINED_TYPE_CHANGED",
      "",
      `the combination ${differs(sides, reader.kind, writer.kind)}; only anyOf reads another kind`,
    );
  }
  const counts = differs(sides, String(read.length), String(written.length));
  let found: Found = [];
  if (reader.kind === "allOf" && read.length > written.length) {
    found = finding(
      "PRODUCT_TYPE_EXTENDED",
      "",
      `the number of conditions ${counts}; ${sides.reader} may have the same or fewer`,
    );
  } else if (writer.kind !== "allOf" && read.length < written.length) {
    found = finding(
      "SUM_TYPE_NARROWED",
      "",
      `the number of alternatives ${counts}; ${sides.reader} needs all of ${sides.writer}`,
    );
  }
  const { readers, writers } = withoutPartner(read, written, context);
  if (readers.length === 0 || writers.length === 0) return found;
  const unmatched = writers[0]!;
  const cause = context.compare(readers.find(({ kind }) => kind === unmatched.kind) ?? readers[0]!, unmatched)[0]!;
  const branch = writer.parts ? `the ${unmatched.kind}` : `${writer.kind}/${writer.branches.indexOf(unmatched)}`;
  const message = `${branch} of ${sides.writer} has no counterpart that reads it; the nearest has ${cause.kind} at ${cause.path || "/"}: ${cause.message}`;
  return [...found, ...finding("COMBINED_TYPE_SUBSCHEMAS_CHANGED", "", message)];
};

/** For a comparison in which only one side is a combination, returns the pairs of which at least one must be compatible. */
export function pairsOfBranches(reader: Shape, writer: Shape): [Shape, Shape][] {
  const { branches } = reader.isCombination ? reader : writer;
  if (reader.isCombination)
    return reader.kind !== "allOf" || branches.length === 1 ? branches.map((each) => [each, writer]) : [];
  return writer.kind === "allOf" || branches.length === 1 ? branches.map((each) => [reader, each]) : [];
}

function distinctBranches(shape: Shape, budget: Budget): Shape[] {
  if (shape.parts) return shape.parts;
  const byText = new Map(shape.list(shape.kind).map((json) => [fingerprint(json, budget), json]));
  return [...new Set([...byText.values()].map((json) => shape.shapeOf(json)))];
}

/**
 * Returns the branches that have no compatible partner in a maximum matching (Kuhn's algorithm). Free branches are tried first
 * and in order, so branches that
 * stayed in order cost one comparison each.
 */
function withoutPartner(read: Shape[], written: Shape[], context: Context): { readers: Shape[]; writers: Shape[] } {
  const free = new Set(read);
  const partners = new Map<Shape, Shape>();
  // This gives a writer's branch a free partner, or else takes the partner of another branch that can be placed elsewhere.
  const place = (writer: Shape, tried: Set<Shape>): boolean => {
    const fits = (reader: Shape) => context.compare(reader, writer).length === 0;
    for (const reader of free) {
      if (!fits(reader)) continue;
      free.delete(reader);
      partners.set(reader, writer);
      return true;
    }
    for (const [reader, other] of partners) {
      if (!fits(reader) || tried.has(reader)) continue;
      if (!context.budget.inside(() => place(other, tried.add(reader)))) continue;
      partners.set(reader, writer);
      return true;
    }
    return false;
  };
  const writers = written.filter((writer) => free.size === 0 || !place(writer, new Set()));
  return { readers: [...free], writers };
}
