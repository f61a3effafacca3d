import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { hasCommit, releaseTree } from "../../../verify/releases/releases";

const PROGRAM = "apps/cli/bin/moldau.cjs";

/** The `moldau` command of another checkout that is built, or of a commit, which must be release 0.7 or later. */
export function programOf(reference: string): string {
  if (existsSync(join(reference, PROGRAM))) return resolve(reference, PROGRAM);
  if (!hasCommit(reference)) throw new Error(`${reference} is neither a checkout nor a commit of this clone`);
  return join(releaseTree(reference).directory, PROGRAM);
}
