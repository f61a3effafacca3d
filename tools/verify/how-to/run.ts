// npm run how-to: follows the pages of docs/how-to, command by command.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { missingLine, stepsOf } from "./page";
import { Skipped } from "./programs";
import { events, scenes } from "./scenes";
import { root, Site } from "./site";

const BRIEF = ["replace-a-disk", "restore-from-a-backup"];
const USAGE = `npm run how-to [-- PAGE … OPTIONS]
Runs the commands of the pages in docs/how-to against real processes on loopback, and compares what they print.

  PAGE        ${Object.keys(scenes).join(", ")}
  --brief     ${BRIEF.join(" and ")}
  --verbose   shows the output of each command

Example:
  npm run how-to -- add-a-broker --verbose`;

async function main(): Promise<number> {
  const flag = { type: "boolean" } as const;
  const { values, positionals } = parseArgs({
    options: { brief: flag, verbose: flag, help: flag },
    allowPositionals: true,
  });
  if (values.help || process.platform !== "linux") {
    console.log(values.help ? USAGE : "SKIPPED how-to: it needs Linux");
    return 0;
  }
  const unknown = positionals.find((page) => !(page in scenes));
  if (unknown) throw new Error(`there is no page ${unknown}; --help lists them`);
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
  const verdicts = [];
  for (const page of positionals.length > 0 ? positionals : values.brief ? BRIEF : Object.keys(scenes)) {
    console.log(`\n${page}`);
    verdicts.push(await tryPage(page, values.verbose));
  }
  console.log(`\n${verdicts.join("\n")}`);
  return verdicts.some((verdict) => verdict.startsWith("FAILED")) ? 1 : 0;
}

async function tryPage(page: string, verbose = false): Promise<string> {
  const site = await Site.create(mkdtempSync(join(tmpdir(), "moldau-how-to-")));
  process.once("exit", () => void site.close());
  let verdict: string;
  try {
    verdict = `passed  ${page}: ${await scenes[page]!(site, () => follow(site, page, verbose))}`;
  } catch (error) {
    if (!(error instanceof Skipped)) return `FAILED  ${page}, logs in ${site.directory}: ${(error as Error).message}`;
    verdict = `SKIPPED ${page}: ${error.message}`;
  } finally {
    await site.close();
  }
  rmSync(site.directory, { recursive: true });
  return verdict;
}

async function follow(site: Site, page: string, verbose: boolean): Promise<void> {
  for (const step of stepsOf(readFileSync(join(root, "docs/how-to", `${page}.md`), "utf8"))) {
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

main().then(
  (status) => process.exit(status),
  (error: Error) => {
    console.error(`how-to: ${error.message}`);
    process.exit(1);
  },
);
