// What a suite uses besides Jest's own functions.
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, type ParseArgsConfig } from "node:util";

/** A check throws if it fails, and may return a measurement to print. */
export type Checks<Subject> = Readonly<Record<string, (subject: Subject) => Promise<string | void>>>;

export const isBrief = process.argv.includes("--brief");

/** Whether to declare the long tests. `--only` can select them in a brief run too. */
export const includesLong = !isBrief || process.argv.some((arg) => arg.startsWith("--only"));

/** Declares a test that may return a measurement to print. */
export function check(name: string, run: () => Promise<string | void>): void {
  test(name, async () => {
    const measurement = await run();
    if (measurement) console.log(`  ${measurement}`);
  });
}

/** Declares a test for each check. The subject is read when the test runs, so that `beforeAll` can create it. */
export function checkEach<Subject>(checks: Checks<Subject>, subject: () => Subject): void {
  for (const [name, run] of Object.entries(checks)) check(name, () => run(subject()));
}

/** Returns `describe`, which skips its tests if `missing` names software that this machine lacks. CI fails on the printed line. */
export function describeUnless(missing: string | false | undefined): (name: string, declare: () => void) => void {
  if (!missing) return describe;
  return (name, declare) => {
    console.log(`SKIPPED ${name}: ${missing}`);
    describe.skip(name, declare);
  };
}

/** Reads the suite's own options, and any of `choices` as arguments. It exits after `--help` or a wrong argument. */
export function argumentsOf<const Options extends NonNullable<ParseArgsConfig["options"]>>(
  usage: string,
  options: Options,
  choices: readonly string[] = [],
) {
  const common = { brief: { type: "boolean" }, only: { type: "string" } } as const;
  const wantsHelp = process.argv.some((arg) => arg === "--help" || arg === "-h");
  try {
    if (!wantsHelp) {
      const parsed = parseArgs({ options: { ...options, ...common }, allowPositionals: true });
      const unknown = parsed.positionals.find((each) => !choices.includes(each));
      if (unknown === undefined) return parsed;
      console.error(`Unknown argument ${unknown}.`);
    }
  } catch (error) {
    console.error((error as Error).message);
  }
  console.log(usage);
  return process.exit(wantsHelp ? 0 : 2);
}

/** A new folder, which is removed when the process exits. */
export function temporaryFolder(name: string): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), `moldau-${name}-`)));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}
