import { join } from "node:path";
import { Worker, type WorkerOptions } from "node:worker_threads";

/** The name of a bundle, and the path of its source file. */
export interface Bundle {
  readonly bundle: string;
  readonly source: string;
}

/** A bundle, or JavaScript text. */
export type ThreadProgram = Bundle | { readonly code: string };

export function startThread(
  program: ThreadProgram,
  options: Pick<WorkerOptions, "workerData" | "resourceLimits"> = {},
): Worker {
  // A thread does not need the options of this process, such as a TypeScript loader, and they cost time.
  const common = { execArgv: [], ...options };
  if ("code" in program) return new Worker(program.code, { eval: true, ...common });
  const { file, argv } = scriptOf(program);
  return new Worker(file, { argv, ...common });
}

/** The file that runs a program: its bundle in a built package, or `run-source.cjs` when Moldau runs from its sources. */
export function scriptOf({ bundle, source }: Bundle): { file: string; argv: string[] } {
  if (!__filename.endsWith(".ts")) return { file: join(__dirname, `${bundle}.cjs`), argv: [] };
  return { file: join(__dirname, "../run-source.cjs"), argv: [bundle, source] };
}
