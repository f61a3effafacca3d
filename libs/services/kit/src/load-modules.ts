// Loads an operator's TypeScript and JavaScript files, such as SQL functions and Connect plug-ins.
//
// Node's own type stripping is not used: it rejects enums and parameter properties, and it could not
// resolve `moldau/…` for a folder without node_modules.
import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, resolve } from "node:path";
import { compileFunction } from "node:vm";
import { decodeFile } from "@moldau/base";

export interface LoadedModule {
  readonly file: string;
  readonly exports: Readonly<Record<string, unknown>>;
}

/** Modules that the files can import without installing them, by name: `{ "moldau/sql": { defineFunction } }`. */
export type ProvidedModules = Readonly<Record<string, object>>;

const SOURCE = /\.[cm]?[jt]s$/;
/** Kubernetes keeps the files of a ConfigMap in hidden folders, and links to them. */
const NOT_ENTRY = /^[._]|\.(?:d|spec|test)\.[cm]?[jt]s$/;

/**
 * Runs the source files directly in `folder` in the order of their names, or the one file that `folder` names. Tests,
 * declarations and names that begin with `_` or `.` are skipped. The files may import each other and installed
 * packages, but cannot use top-level `await` or `import.meta`. Rejects with an error that names the file; with
 * `onError`, a file that fails is reported and skipped instead.
 */
export async function loadModules(
  folder: string,
  provided: ProvidedModules = {},
  onError?: (error: Error) => void,
): Promise<LoadedModule[]> {
  const { transform } = await import("sucrase");
  const modules = new Map<string, { exports: Record<string, unknown> }>();

  function load(path: string): Record<string, unknown> {
    const file = realpathSync(path);
    const known = modules.get(file);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    modules.set(file, module);
    try {
      return evaluate(file, module);
    } catch (error) {
      // Another file that imports this one must fail too, instead of getting incomplete exports.
      modules.delete(file);
      throw error;
    }
  }

  function evaluate(file: string, module: { exports: Record<string, unknown> }): Record<string, unknown> {
    const { code } = transform(decodeFile(readFileSync(file)), {
      transforms: file.endsWith("ts") ? ["typescript", "imports"] : ["imports"],
      disableESTransforms: true,
      filePath: file,
    });
    const requireInstalled = createRequire(file);
    const requireModule = (name: string): unknown => {
      if (Object.hasOwn(provided, name)) return provided[name];
      const source = name.startsWith(".") ? findSource(resolve(dirname(file), name)) : undefined;
      return source === undefined ? requireInstalled(name) : load(source);
    };
    const run = compileFunction(code, ["exports", "require", "module", "__filename", "__dirname"], { filename: file });
    run.call(module.exports, module.exports, requireModule, module, file, dirname(file));
    return module.exports;
  }

  return entriesOf(resolve(folder)).flatMap((file) => {
    try {
      return [{ file, exports: load(file) }];
    } catch (cause) {
      const error = new Error(`cannot load ${file}: ${cause instanceof Error ? cause.message : String(cause)}`, {
        cause,
      });
      if (onError === undefined) throw error;
      onError(error);
      return [];
    }
  });
}

function entriesOf(folder: string): string[] {
  if (isFile(folder)) return [folder];
  try {
    const names = readdirSync(folder).filter((name) => SOURCE.test(name) && !NOT_ENTRY.test(name));
    return names.sort().flatMap((name) => [resolve(folder, name)].filter(isFile));
  } catch (cause) {
    throw new Error(`cannot read the folder ${folder}: ${(cause as Error).message}`, { cause });
  }
}

/** TypeScript lets an import omit the extension, or name the `.js` file that a `.ts` file would become. */
function findSource(path: string): string | undefined {
  const candidates = [path, path.replace(/js$/, "ts"), `${path}.ts`, `${path}.js`, resolve(path, "index.ts")];
  return candidates.find((each) => SOURCE.test(each) && isFile(each));
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
