import { sampleNames } from "./hidden-topics";

const acls = [
  ...["*", "orders", "shop.secret", "__consumer_offsets"].map((resourceName) => ({
    resourceName,
    patternType: "literal" as const,
  })),
  ...["shop.", "shop.eu.", "bank."].map((resourceName) => ({ resourceName, patternType: "prefixed" as const })),
];

it.each([
  [{}, ["?", "shop.?", "shop.eu.?", "bank.?", "orders", "shop.secret"]],
  [{ exclude: ["shop.*"] }, ["?", "bank.?", "orders"]],
  [{ topics: ["shop.*", "orders"] }, ["shop.?", "shop.eu.?", "shop.secret"]],
  [{ topics: ["s*.log"] }, ["s?.log", "shop.?.log", "shop.eu.?.log"]],
])("samples each set of names that ACLs can hide from %j", (selection, names) => {
  expect(sampleNames(selection, acls, "?")).toEqual(names);
});
