import { readFileSync } from "node:fs";
import { join } from "node:path";
import { apply } from "./apply";
import { cases } from "./cases";

const javaResults = readFileSync(join(__dirname, "java-results.jsonl"), "utf8").trim().split("\n");

it.each(cases.map((test, index) => [test.type.split(".").at(-1), JSON.stringify(test.config), index] as const))(
  "%s with %s gives the result of Java (case %i)",
  (_name, _config, index) => {
    expect(apply(cases[index]!)).toEqual(JSON.parse(javaResults[index]!));
  },
);
