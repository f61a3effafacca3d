import { Linter } from "eslint";
import { commentSubject } from "./comment-subject.mjs";

const config = {
  plugins: { comments: { rules: { subject: commentSubject } } },
  rules: { "comments/subject": "error" },
};

it.each([
  ["/** Of the last request. */", 1],
  ["/**\n * By topic. Later sentences, with commas, do not count.\n */", 1],
  ["/** The offsets, by topic. */", 0],
  ["/**\n * After this many\n * attempts, a warning is logged.\n */", 0],
  ["/** Offsets are exclusive. */", 0],
  ["// By topic.", 0],
])("reports in %j: %i", (code, count) => {
  expect(new Linter().verify(code, config)).toHaveLength(count);
});
