import type { Result, Scenario, Step } from "../scenario/scenario";

/** Counts how often each operator occurs, and how often it produces output. */
export class Coverage {
  readonly #rows = new Map<string, { steps: number; "with output": number; records: number }>();

  add({ steps }: Scenario, { topics }: Result): void {
    for (const step of steps) {
      if (step.op === "globalTable") continue;
      const records = topics[`out-${step.id}`]?.length ?? 0;
      for (const feature of featuresOf(step)) {
        const row = this.#rows.get(feature) ?? { steps: 0, "with output": 0, records: 0 };
        row.steps++;
        row["with output"] += Number(records > 0);
        row.records += records;
        this.#rows.set(feature, row);
      }
    }
  }

  print(): void {
    console.table(Object.fromEntries([...this.#rows].sort(([a], [b]) => a.localeCompare(b))));
  }
}

function featuresOf(step: Step): string[] {
  const features = ["type" in step ? `${step.op} ${step.type}` : "kind" in step ? `${step.op} ${step.kind}` : step.op];
  if ("store" in step && step.store?.historyMs !== undefined) features.push("versioned table");
  if (step.op === "streamTableJoin" && step.graceMs !== undefined) features.push("streamTableJoin with grace");
  if (step.op === "process") features.push(`process with ${step.storeType} store`);
  if (step.op === "process" && step.punctuate) features.push(`punctuator on ${step.punctuate.type}`);
  if (step.op === "aggregate" && step.windows) {
    const { windows, emitFinal, suppress } = step;
    const type = windows.type !== "time" ? windows.type : windows.advanceMs < windows.sizeMs ? "hopping" : "tumbling";
    features.push(`windows ${type}${emitFinal ? ", emit on close" : suppress ? ", suppressed" : ""}`);
  }
  return features;
}
