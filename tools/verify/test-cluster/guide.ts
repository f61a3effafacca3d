// The files that docs/guides/test-cluster.md prints. The first line of such a code block is a comment with the file's name.
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryFolder } from "../../support/suites";

const guide = readFileSync(join(__dirname, "../../../docs/guides/test-cluster.md"), "utf8");
const blocks = [...guide.matchAll(/^```\w+\n((?:#|\/\/|<!--) ([\w./]+).*?)^```/gms)];

const work = temporaryFolder("guide");

/** An empty folder for one of the guide's projects. */
export function newFolder(): string {
  return mkdtempSync(join(work, "project-"));
}

/** Saves a file of the guide in a folder, after an optional change. */
export function saveFromGuide(folder: string, name: string, change = (text: string) => text): void {
  const text = blocks.find((block) => block[2] === name)?.[1];
  if (text === undefined) throw new Error(`the guide has no file ${name}`);
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), change(text));
}
