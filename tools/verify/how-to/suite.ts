// npm run verify -- how-to: follows the pages of docs/how-to and the page on backups, command by command.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { argumentsOf, check, describeUnless, isBrief } from "../../support/suites";
import { missingLine, stepsOf } from "./page";
import { Skipped } from "./programs";
import { events, scenes } from "./scenes";
import { root, Site } from "./site";

const BRIEF = ["replace-a-disk", "backup"];
/** The folders in `docs` of the pages that are not in `how-to`. */
const FOLDERS: Readonly<Record<string, string>> = { backup: "operations" };
const USAGE = `npm run verify -- how-to [-- PAGE … OPTIONS]
Runs the commands of the how-to pages against real processes on loopback, and compares what they print.

  PAGE        ${Object.keys(scenes).join(", ")}
  --brief     ${BRIEF.join(" and ")}
  --verbose   shows the output of each command

Example:
  npm run verify -- how-to add-a-broker --verbose`;

const { values, positionals } = argumentsOf(USAGE, { verbose: { type: "boolean" } }, Object.keys(scenes));

describeUnless(process.platform !== "linux" && "it needs Linux")("how-to", () => {
  for (const page of positionals.length > 0 ? positionals : isBrief ? BRIEF : Object.keys(scenes)) {
    check(page, () => tryPage(page));
  }
});

async function tryPage(page: string): Promise<string> {
  const site = await Site.create(mkdtempSync(join(tmpdir(), "moldau-how-to-")));
  process.once("exit", () => void site.close());
  let outcome: string;
  try {
    outcome = await scenes[page]!(site, () => follow(site, page, values.verbose === true));
  } catch (error) {
    if (!(error instanceof Skipped)) throw new Error(`The logs are in ${site.directory}.`, { cause: error });
    outcome = `SKIPPED ${page}: ${error.message}`;
  } finally {
    await site.close();
  }
  rmSync(site.directory, { recursive: true });
  return outcome;
}

async function follow(site: Site, page: string, verbose: boolean): Promise<void> {
  for (const step of stepsOf(readFileSync(join(root, "docs", FOLDERS[page] ?? "how-to", `${page}.md`), "utf8"))) {
    if ("event" in step) {
      console.log(`  (${step.event})`);
      await events[step.event]!(site);
      continue;
    }
    console.log(`  ${step.machine}$ ${step.line.split("\n")[0]}`);
    const output = await site.run(step.machine, step.line, step.status);
    if (verbose) process.stdout.write(output);
    const missing = missingLine(step.shown, output);
    if (missing) throw new Error(`the page shows "${missing}", and ${step.line} printed:\n${output}`);
  }
}
