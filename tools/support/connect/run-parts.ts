type Parts = Readonly<Record<string, (options: { readonly isBrief: boolean }) => Promise<void>>>;

/** Runs all parts of a suite, only the brief ones with `--brief`, or those that `--only=NAME,…` names. */
export async function runParts({ brief, full }: { readonly brief: Parts; readonly full: Parts }): Promise<void> {
  const all = { ...brief, ...full };
  const isBrief = process.argv.includes("--brief");
  const only = process.argv.find((arg) => arg.startsWith("--only="))?.slice("--only=".length);
  for (const name of only?.split(",") ?? Object.keys(isBrief ? brief : all)) {
    const part = all[name];
    if (part === undefined) throw new Error(`--only takes ${Object.keys(all).join(", ")}`);
    console.log(name);
    await part({ isBrief });
  }
}
