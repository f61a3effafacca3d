// Bundles the programs and libraries together, so that the package has each piece of code once. Code that several of them use becomes a
// chunk, a file that only those load. esbuild splits only ES modules, which Jest cannot load, so each file is converted to CommonJS.
import { build, type BuildOptions, type Metafile, transform } from "esbuild";
import { writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, join } from "node:path";
import { builtinModule, embeddedSources } from "./embedding";

/** A third of the size. Names stay, so that stack traces and error messages can be read. */
export const compact = {
  target: "node26",
  legalComments: "none",
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 200,
} as const;

/** Tells the imports of Node's modules from the same text in a string. */
const BUILTIN = "moldau-builtin:";

/**
 * Writes the files into `outdir`.
 * @param sources the source of each file, by a name that ends in .js or .cjs
 */
export async function bundleInChunks(
  sources: Readonly<Record<string, string>>,
  options: BuildOptions & { outdir: string },
): Promise<Metafile> {
  const { outputFiles, metafile } = await build({
    ...options,
    entryPoints: Object.entries(sources).map(([name, source]) => ({ in: source, out: name.replace(/\.js$/, "") })),
    format: "esm",
    splitting: true,
    chunkNames: "chunk-[hash]",
    write: false,
    metafile: true,
    inject: embeddedSources.inject,
    plugins: [
      ...embeddedSources.plugins,
      ...(options.plugins ?? []),
      {
        name: "builtins",
        setup: (build) =>
          build.onResolve({ filter: /^node:/ }, ({ path }) =>
            isBuiltin(path) ? { path: BUILTIN + path, external: true } : undefined,
          ),
      },
    ],
  });
  await Promise.all(
    outputFiles.map(async ({ path, text }) =>
      writeFileSync(join(options.outdir, basename(path).replace(/\.cjs\.js$/, ".cjs")), await toCommonJs(text)),
    ),
  );
  return metafile;
}

/** Converts a file of esbuild's output. */
async function toCommonJs(chunk: string): Promise<string> {
  // A module that `require` loads is initialized after its chunk, when the copies below have been made.
  if (/^var init_\w+ = __esm\(/m.test(chunk))
    throw new Error("a source is loaded with require(); use import() instead");
  const linked = chunk
    // Constants cost nothing on a hot path, but esbuild's own conversion would call a getter at each use.
    .replace(
      /^import (\{[^}]*\}) from ("\.\/chunk-\w+\.js");$/gm,
      (_, names: string, file: string) => `const ${names.replaceAll(" as ", ": ")} = require(${file});`,
    )
    // An application's bundler must see these calls.
    .replace(/\b__require\("/g, 'require("');
  const { code } = await transform(linked, {
    format: "cjs",
    platform: "node",
    // A native import() sees no named exports in the bundled modules, and Jest rejects it.
    supported: { "dynamic-import": false },
    tsconfigRaw: { compilerOptions: { alwaysStrict: true } },
  });
  const loading = code.replace(new RegExp(`require\\("${BUILTIN}([^"]+)"\\)`, "g"), (_, name: string) =>
    builtinModule(name),
  );
  // Node reads the names for `import` from this unreachable assignment, which minifying would remove.
  const annotation = /0 && \(module\.exports = \{[^}]*\}\);\n$/.exec(code)?.[0] ?? "";
  return (await transform(loading, compact)).code + annotation;
}
