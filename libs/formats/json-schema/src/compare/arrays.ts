// The compatibility rules for arrays. A rule returns the findings where the writer's schema allows an array that the reader's
// rejects, or an empty list. An array has either one schema for every item, or a tuple of schemas by position. A tuple is open
// if it allows any further items, closed if it allows none, and partially open if they have a schema.
import type { Shape } from "../shape";
import { onlyRead, onlyWritten, type Part, rest, restOf, restriction } from "./content-model";
import { allRules, below, finding, type Found, type Rule } from "./rule";
import { bounds } from "./values";

// Draft 2020-12 calls a tuple's `items` prefixItems, and its `additionalItems` items.
const hasPrefix = (array: Shape) => array.value("prefixItems") !== undefined;
const tupleOf = (array: Shape) => array.schemas(hasPrefix(array) ? "prefixItems" : "items");
const additionalOf = (array: Shape) => restriction(array, hasPrefix(array) ? "items" : "additionalItems");
const everyItemOf = (array: Shape) => (hasPrefix(array) ? undefined : array.schema("items"));
/** Returns the schema for the items after the tuple, or undefined if the tuple is open. */
const othersIn = (array: Shape) => restOf(additionalOf(array), array.schema("unevaluatedItems"));

const everyItem: Rule = (reader, writer, context) => {
  const [read, written] = [everyItemOf(reader), everyItemOf(writer)];
  if (read === undefined || read.kind === "true") return [];
  if (read.kind === "false") return rest("additionalItems", everyItemOf)(reader, writer, context);
  if (written !== undefined) return below("/items", context.compare(read, written));
  return finding(
    "SCHEMA_ADDED",
    "/items",
    `only ${context.sides.reader} has a schema for all items; it has to accept any item`,
  );
};

/** Compares the tuples by position. A position that only one side has is compared with the other side's schema for further items. */
const tuple: Rule = (reader, writer, context) => {
  const [read, written] = [tupleOf(reader), tupleOf(writer)];
  const readerIsLonger = read.length > written.length;
  const others = othersIn(readerIsLonger ? writer : reader);
  return (readerIsLonger ? read : written).flatMap((shape, i): Found => {
    const part: Part = { noun: "ITEM", name: `item ${i}`, path: `/items/${i}`, shape };
    if (read[i] && written[i]) return below(part.path, context.compare(read[i], written[i]));
    if (others !== undefined) return (readerIsLonger ? onlyRead : onlyWritten)(part, others, context);
    if (!readerIsLonger || shape.kind === "true") return [];
    const message = `${part.name} is missing in ${context.sides.writer}, which is open and so allows any value there; only a closed tuple can gain items`;
    return finding("ITEM_ADDED_TO_OPEN_CONTENT_MODEL", part.path, message);
  });
};

const uniqueItems: Rule = (reader, writer, { sides }) =>
  reader.value("uniqueItems") === true && writer.value("uniqueItems") !== true
    ? finding(
        "UNIQUE_ITEMS_ADDED",
        "/uniqueItems",
        `only ${sides.reader} has uniqueItems; it has to accept repeated items`,
      )
    : [];

export const arrays = allRules(
  everyItem,
  tuple,
  rest("additionalItems", additionalOf),
  rest("unevaluatedItems"),
  bounds("maxItems", "minItems", "maxContains", "minContains"),
  uniqueItems,
);
