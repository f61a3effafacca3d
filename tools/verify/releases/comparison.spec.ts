import { unexplained } from "./comparison";

const changelog = `# Changelog

## Unreleased (2.0.0)

### Required actions

- Add casts. Texts are no longer numbers.

### New

- Queries are faster.

## 1.0 (abcdef0)

### Required actions

- Add certificates.
`;

function remaining(breaks: string[], upgradeStep: string, kind = "queries") {
  return unexplained(breaks, { kind, changelog, explanations: [{ kind: "queries", matches: "Q\\d|V1", upgradeStep }] });
}

it("accepts the whole lines of one kind that an explanation with an upgrade step matches", () => {
  const step = "Add casts. Texts are no longer numbers.";
  expect(remaining(["Q1", "V1", "Q1 and more", "Q"], step)).toEqual(["Q1 and more", "Q"]);
  expect(remaining(["Q1"], step, "views")).toEqual(["Q1"]);
});

it.each([
  ["a part of a step", "Add casts."],
  ["a new feature", "Queries are faster."],
  ["a step of a released version", "Add certificates."],
  ["nothing", ""],
])("rejects an explanation that quotes %s", (_, quote) => {
  expect(() => remaining([], quote)).toThrow("is not a line of the required actions");
});
