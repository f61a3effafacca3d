// What a suite uses besides Jest's own functions.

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
