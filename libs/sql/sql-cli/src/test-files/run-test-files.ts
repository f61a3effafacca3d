import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { decodeFile } from "@moldau/base";
import { DIALECT, type FunctionRegistry } from "@moldau/sql";
import { runQueryCase } from "./query-case";
import { objectOf, readTestFile, type TestCase } from "./test-file";

export interface RunOptions {
  print(line: string): void;
  readonly functions?: FunctionRegistry | undefined;
  /** The dialect of the cases that set none. */
  readonly dialect?: string | undefined;
  /** Makes the run reject after the current case. */
  readonly signal?: AbortSignal;
  /** Runs a case that needs a server. Undefined leaves the case to the runner without a broker. */
  runCase?(testCase: TestCase): Promise<void> | undefined;
}

/** Runs files, and the `.json` files of folders. Prints each failure and then the totals. An unreadable file is one failure. */
export async function runTestFiles(
  paths: readonly string[],
  options: RunOptions,
): Promise<{ passed: number; failed: number }> {
  const totals = { passed: 0, failed: 0 };
  const attempt = async <T>(subject: string, work: () => Promise<T>): Promise<T | undefined> => {
    // A case without a broker never returns to the event loop, which delivers signals.
    await setImmediate(undefined, { signal: options.signal });
    try {
      return await work();
    } catch (error) {
      options.signal?.throwIfAborted();
      totals.failed++;
      options.print(`FAILED ${subject}\n${(error as Error).message.replace(/^/gm, "  ")}`);
      return undefined;
    }
  };
  for (const path of paths) {
    for (const file of (await attempt(path, () => filesAt(path))) ?? []) {
      for (const written of (await attempt(file, async () => readTestFile(decodeFile(await readFile(file))))) ?? []) {
        await attempt(`${file}: ${written.name}`, async () => {
          const testCase = options.dialect === undefined ? written : inDialect(written, options.dialect);
          await (options.runCase?.(testCase) ?? runQueryCase(testCase.body, options));
          totals.passed++;
        });
      }
    }
  }
  options.print(`${totals.passed} passed, ${totals.failed} failed`);
  return totals;
}

export function inDialect(testCase: TestCase, dialect: string): TestCase {
  const properties = new Map([[DIALECT, dialect], ...objectOf(testCase.body, "properties")]);
  return { ...testCase, body: new Map([...testCase.body, ["properties", properties]]) };
}

async function filesAt(path: string): Promise<string[]> {
  if (!(await stat(path)).isDirectory()) return [path];
  const names = (await readdir(path)).filter((name) => name.endsWith(".json")).sort();
  if (names.length === 0) throw new Error("the folder has no .json files");
  return names.map((name) => join(path, name));
}
