import { join } from "node:path";
import { Worker, type WorkerOptions } from "node:worker_threads";

/** The name of a bundle with the path of its source file, or JavaScript text. */
export type ThreadProgram = { readonly bundle: string; readonly source: string } | { readonly code: string };

export function startThread(
  program: ThreadProgram,
  options: Pick<WorkerOptions, "workerData" | "resourceLimits"> = {},
): Worker {
  // A thread does not need the options of this process, such as a TypeScript loader, and they cost time.
  const common = { execArgv: [], ...options };
  if ("code" in program) return new Worker(program.code, { eval: true, ...common });
  if (!__filename.endsWith(".ts")) return new Worker(join(__dirname, `${program.bundle}.cjs`), common);
  return new Worker(join(__dirname, "../run-source.cjs"), { argv: [program.bundle, program.source], ...common });
}
