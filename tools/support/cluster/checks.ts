/** Named checks of a suite. A check throws if it fails, and may return a measurement to print. */
export type Checks<Subject> = Readonly<Record<string, (subject: Subject) => Promise<string | void>>>;

/** Prints a line for each check, and sets the exit status if one fails. `--only=PATTERN` selects checks. */
export async function runChecks<Subject>(checks: Checks<Subject>, subject: Subject): Promise<void> {
  const only = new RegExp(process.argv.find((arg) => arg.startsWith("--only="))?.slice("--only=".length) ?? "");
  for (const [name, check] of Object.entries(checks).filter(([name]) => only.test(name))) {
    try {
      const result = await check(subject);
      console.log(`ok      ${name}${result ? ` (${result})` : ""}`);
    } catch (error) {
      console.log(`FAILED  ${name}\n`, error);
      process.exitCode = 1;
    }
  }
}
