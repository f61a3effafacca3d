import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Runs a `moldau` command in this process, so that a start launches Node only once. It works only in the installed package. */
export function runMoldau(args: readonly string[]): void {
  const launcher = join(__dirname, "../apps/cli/bin/moldau.cjs");
  process.argv.splice(1, Infinity, launcher, ...args);
  createRequire(__filename)(launcher);
}

/** Writes a properties file that only this user can read, and that is removed when the process exits. Returns its path. */
export function temporaryFile(text: string): string {
  const folder = mkdtempSync(join(tmpdir(), "kafka-image-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  const file = join(folder, "settings.properties");
  writeFileSync(file, text);
  return file;
}

/** Prints a line of the start script. Like the scripts of Kafka's images, it ignores the log level. */
export function say(line: string): void {
  process.stdout.write(`===> ${line}\n`);
}
