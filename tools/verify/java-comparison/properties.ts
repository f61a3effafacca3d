import * as fc from "fast-check";
import { formatProperties, parseProperties } from "@moldau/base";
import type { Oracle, Outcome } from "./oracle";
import { Tally } from "./tally";

const parts = [
  "a",
  "b",
  "ä",
  "=",
  "=",
  ":",
  " ",
  "\t",
  "\f",
  "\n",
  "\n",
  "\r\n",
  "\r",
  "#",
  "!",
  "\\",
  "\\\n",
  "\\t",
  "\\u0041",
];

/** Compares generated texts, and what `formatProperties` makes of their entries. */
export async function compareProperties(
  java: Oracle,
  { seed, count }: { seed: number; count: number },
): Promise<Tally> {
  const tally = new Tally("properties files");
  const texts = fc.array(fc.constantFrom(...parts), { maxLength: 12 }).map((each) => `k${each.join("")}z`);
  for (const text of await fc.sample(texts, { seed, numRuns: count })) {
    const entries = new Map(parseProperties(text).map(({ key, value }) => [key, value]));
    for (const input of [text, formatProperties(entries)]) {
      tally.add(JSON.stringify(input), {
        java: sorted(await java.request("properties", input)),
        moldau: sorted([...entries].flat()),
      });
    }
  }
  return tally;
}

function sorted(fields: Outcome): Outcome {
  if (fields instanceof Error) return fields;
  return fields.flatMap((key, i) => (i % 2 === 0 ? [JSON.stringify([key, fields[i + 1]])] : [])).sort();
}
