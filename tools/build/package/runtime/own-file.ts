// Takes the place of __filename and __dirname in the package's libraries, which find native modules, worker threads and
// modules that are loaded late from there. In an application's bundle the two name the bundle, or do not exist.

// This module is injected into all others, so an import would be circular.
const { createRequire } = process.getBuiltinModule("node:module");
const { dirname, resolve } = process.getBuiltinModule("node:path");
const { fileURLToPath } = process.getBuiltinModule("node:url");

/** The file that this code is in. CommonJS and ES modules have no other common way to find that out. */
function runningFile(): string {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.stackTraceLimit = 1;
    Error.prepareStackTrace = (_error, [caller]) => caller?.getFileName() ?? "";
    const name = new Error().stack!;
    return name.startsWith("file:") ? fileURLToPath(name) : resolve(name || "bundle.js");
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

/** A file in dist if the package is installed where the bundle runs, and otherwise the bundle. */
function fileForBundle(): string {
  const bundle = runningFile();
  try {
    return createRequire(bundle).resolve("moldau/client");
  } catch {
    return bundle;
  }
}

// A bundler's stand-in for `module` has no file name.
const file = (module as Partial<NodeJS.Module>).filename ?? fileForBundle();
const folder = dirname(file);

export { file as __filename, folder as __dirname };
