// The parts that the package and the roles' folders have in common. `draft` is the folder that becomes their dist.
import { build, type BuildOptions, type Metafile } from "esbuild";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import consoleBundles from "../workspace/console-bundles.json";
import { compact } from "./chunks";
import { type Bundled, bundled, manifestOf, minified, packageOf, peerLoader, root } from "./contents";
import { embeddedModules } from "./embedding";
import { billOfMaterials, bundledFolders, licences } from "./third-party";

/** The packages with native code. */
export const dependencies = [...Object.keys(manifestOf(root).dependencies ?? {}), "@koromix/*"];

const common = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  metafile: true,
  logLevel: "warning",
} satisfies BuildOptions;

/** For sources of this repository. Third-party modules stay outside. */
export const ownCode = {
  ...common,
  target: compact.target,
  conditions: ["@moldau/source"],
  external: [...dependencies, ...bundled.flatMap(({ modules }) => modules)],
  plugins: [
    {
      name: "peer-loader",
      setup: (build) =>
        build.onResolve({ filter: /opentelemetry-peer\.cjs$/ }, () => ({ path: `../${peerLoader}`, external: true })),
    },
  ],
} satisfies BuildOptions;

/** The console's pages, with their third-party code inside. */
export async function bundleForBrowsers(draft: string): Promise<Metafile> {
  const options = consoleBundles.browser as BuildOptions;
  return (await build({ ...options, absWorkingDir: root, outdir: join(draft, "console"), metafile: true })).metafile;
}

/** Bundles third-party modules into one file, and puts a module at the place of each that refers to it. */
export async function bundleModules(draft: string, { modules, external = [] }: Bundled): Promise<Metafile> {
  const vendor = join(draft, "node_modules");
  const file = join(vendor, modules[0]!, "bundle.js");
  const { metafile } = await build({
    ...common,
    ...compact,
    ...embeddedModules,
    supported: { "dynamic-import": false },
    // Each is loaded when it is first asked for.
    stdin: {
      contents: modules.map((name) => `exports[${JSON.stringify(name)}] = () => require("${name}");`).join("\n"),
      resolveDir: root,
    },
    outfile: file,
    minifyIdentifiers: minified.has(modules[0]!),
    external: [...external],
  });
  for (const name of modules) {
    const folder = join(vendor, name);
    mkdirSync(folder, { recursive: true });
    const path = relative(folder, file);
    writeFileSync(
      join(folder, "index.js"),
      `module.exports = require("${path.startsWith(".") ? path : `./${path}`}")["${name}"]();\n`,
    );
    describe(draft, packageOf(name));
  }
  return metafile;
}

/** Keeps the name and version of a third-party package beside its code, for tools that look for them. */
export function describe(draft: string, packageName: string, types?: string): void {
  const { name, version, license } = manifestOf(join(root, "node_modules", packageName));
  const folder = join(draft, "node_modules", packageName);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), `${JSON.stringify({ name, version, license, types })}\n`);
}

/** Writes the licences and the bill of materials of the third-party code in these bundles. */
export function listThirdParty(draft: string, metafiles: readonly Metafile[]): void {
  const folders = bundledFolders(metafiles);
  writeFileSync(join(draft, "third-party-licenses.txt"), licences(folders));
  writeFileSync(join(draft, "bom.cdx.json"), `${JSON.stringify(billOfMaterials(folders), null, 2)}\n`);
}
