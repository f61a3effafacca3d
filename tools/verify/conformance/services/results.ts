export interface Result {
  readonly name: string;
  /** `explained`: it failed, and the suite's list of reasons says why that stays so. */
  readonly outcome: "passed" | "failed" | "explained" | "skipped";
  readonly detail?: string | undefined;
}

const outcomes = ["passed", "failed", "explained", "skipped"] as const;

export const skipped = (name: string, detail: string): Result[] => [{ name, outcome: "skipped", detail }];

/** Runs steps that build on each other; those after a failure are skipped. A step may return a remark. */
export async function runSteps(steps: Record<string, () => Promise<string | void>>): Promise<Result[]> {
  const results: Result[] = [];
  for (const [name, step] of Object.entries(steps)) {
    if (results.some(({ outcome }) => outcome === "failed")) {
      results.push(...skipped(name, "an earlier step failed"));
      continue;
    }
    try {
      results.push({ name, outcome: "passed", detail: (await step()) ?? undefined });
    } catch (error) {
      results.push({ name, outcome: "failed", detail: String(error) });
    }
  }
  return results;
}

export function printResults(byCase: ReadonlyMap<string, readonly Result[]>): void {
  for (const [title, results] of byCase) {
    const reasons = new Map<string, number>();
    for (const { name, outcome, detail = "" } of results) {
      if (outcome === "explained") reasons.set(detail, (reasons.get(detail) ?? 0) + 1);
      else if (outcome !== "passed" || detail !== "") {
        console.log(`${outcome.toUpperCase()} ${title}, ${name}: ${detail.replace(/\s+/g, " ").slice(0, 400)}`);
      }
    }
    for (const [reason, count] of reasons) console.log(`EXPLAINED ${title}, ${count}: ${reason}`);
  }
  const width = Math.max(...[...byCase.keys()].map((title) => title.length));
  const row = (title: string, cells: readonly (string | number)[]): void =>
    console.log(title.padEnd(width) + cells.map((cell) => String(cell).padStart(11)).join(""));
  console.log("");
  row("case", outcomes);
  for (const [title, results] of byCase) {
    row(
      title,
      outcomes.map((wanted) => results.filter(({ outcome }) => outcome === wanted).length),
    );
  }
}
