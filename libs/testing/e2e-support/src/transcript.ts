import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";

/**
 * Runs a transcript: a file of steps, each with a few lines of commands, `----`, and their expected output. UPDATE_TRANSCRIPTS=1
 * writes the actual output into the file; review it before you commit.
 */
export function runTranscript(path: string, step: (command: string, args: Map<string, string>) => string): void {
  const text = readFileSync(path, "utf8");
  const answered: string[] = [];
  for (const block of text.split(/\n\n+/)) {
    const [before, expected] = block.trimEnd().split(/\n----\n?/);
    if (expected === undefined) {
      answered.push(block.trimEnd());
      continue;
    }
    const output: string[] = [];
    for (const line of before!.split("\n")) {
      if (line.startsWith("#") || line === "") continue;
      const [command, ...words] = line.split(/\s+/);
      const args = new Map(words.map((word) => word.split("=") as [string, string]));
      output.push(step(command!, args));
    }
    answered.push(`${before}\n----\n${output.filter((part) => part !== "").join("\n")}`.trimEnd());
  }
  const actual = answered.join("\n\n") + "\n";
  if (process.env.UPDATE_TRANSCRIPTS) writeFileSync(path, actual);
  else assert.equal(actual, text);
}
