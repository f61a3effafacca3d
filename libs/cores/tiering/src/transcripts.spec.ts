import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runTranscript } from "./testing/transcript";

const testdata = join(__dirname, "../testdata");

it.each(readdirSync(testdata))("%s", (name) => {
  const expected = readFileSync(join(testdata, name), "utf8");
  if (process.env["UPDATE_TRANSCRIPTS"]) writeFileSync(join(testdata, name), runTranscript(expected));
  else expect(runTranscript(expected)).toBe(expected);
});
