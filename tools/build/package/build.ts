// Writes the folder dist: the bundled programs and libraries that make the repository's root an npm package.
import { build, type BuildOptions, type Metafile, type Plugin } from "esbuild";
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import consoleBundles from "../workspace/console-bundles.json";
import { folders as lateFolders, threads } from "../workspace/late-bundles.json";
import {
  type Bundled,
  bundled,
  dist,
  foreignTypes,
  libraries,
  manifestOf,
  minified,
  packageOf,
  peerLoader,
  programs,
  root,
  shared,
  type SharedPackages,
} from "./contents";
import { bundleDeclarations } from "./declarations";
import { embeddedModules, embeddedSources as embedded, type Embedding } from "./embedding";
import { billOfMaterials, bundledFolders, licences } from "./third-party";

const installed = join(root, "node_modules");
/** Written first, and put into place when it is whole: another build, or `npm pack`, may run at the same time. */
const draft = join(installed, `.moldau-package-${process.pid}`);
const vendor = join(draft, "node_modules");
const manifest = manifestOf(root);
const dependencies = [...Object.keys(manifest.dependencies ?? {}), "@koromix/*"];

const common = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  target: "node26",
  format: "cjs",
  metafile: true,
  legalComments: "none",
  logLevel: "warning",
  // A third of the size. Names stay, so that stack traces and error messages can be read.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 200,
} satisfies BuildOptions;

/** Leaves a file of this repository out of the bundles, which find it at `path`. */
function keptApart(filter: RegExp, path: string): Plugin {
  return { name: path, setup: (build) => build.onResolve({ filter }, () => ({ path, external: true })) };
}

/** The serializers are loaded late too, but their bundle is that of the library. */
const late = (Object.keys(lateFolders) as (keyof typeof lateFolders)[]).filter((name) => name !== "serdes");

/** All bundles use one copy of the client, which would otherwise be a third of the package. */
const sharedClient = keptApart(/^@moldau\/client$/, "./client.js");
const sharedSerdes = keptApart(/^@moldau\/serdes$/, "./serdes.js");
const sharedTestkit = keptApart(/^@moldau\/testkit$/, "./testkit.js");

/** Programs import the SQL language only for a restore, so they share one copy and do not parse it at each start. */
const lateSql: Plugin = {
  name: "sql-language",
  setup: (build) =>
    build.onResolve({ filter: /^@moldau\/sql$/ }, ({ kind }) =>
      kind === "import-statement" ? undefined : { path: "./sql-language.cjs", external: true },
    ),
};

type Sources = Readonly<Record<string, string>>;
type SourceOptions = { apart?: string[]; footer?: string } & Partial<Embedding>;

function pluginsOf(group: SharedPackages | undefined): Plugin[] {
  const names = group?.folders.map((folder) => basename(folder)) ?? [];
  return names.map((name) => keptApart(new RegExp(`^@moldau/${name}$`), `./${name}.cjs`));
}

function bundleShared(group: SharedPackages): Promise<Metafile> {
  const sources = Object.fromEntries(group.folders.map((folder) => [basename(folder), `${folder}/src/index.ts`]));
  // Each use of an export would otherwise call two getters.
  const footer = "module.exports = { __esModule: true, ...module.exports };";
  return bundleTogether(sources, ".cjs", { ...embedded, footer, plugins: [...pluginsOf(group), ...embedded.plugins] });
}

/** Bundles sources of this repository, by the name of the bundle; third-party modules and the packages in `apart` stay outside. */
function bundleSources(sources: Sources, extension: ".js" | ".cjs", options: SourceOptions = {}): Promise<Metafile>[] {
  const groupOf = (name: string) => shared.find(({ usedBy }) => usedBy.includes(name));
  return [undefined, ...shared].map((group) => {
    const selected = Object.fromEntries(Object.entries(sources).filter(([name]) => groupOf(name) === group));
    return bundleTogether(selected, extension, {
      ...options,
      plugins: [...pluginsOf(group), ...(options.plugins ?? [])],
    });
  });
}

/** The bundles of one call share the parsing of their sources. */
async function bundleTogether(
  sources: Sources,
  extension: ".js" | ".cjs",
  { apart = late, inject = [], plugins = [], footer = "" }: SourceOptions,
): Promise<Metafile> {
  const external = [...dependencies, ...bundled.flatMap(({ modules }) => modules)];
  const { metafile } = await build({
    ...common,
    entryPoints: sources,
    outdir: draft,
    outExtension: { ".js": extension },
    conditions: ["@moldau/source"],
    // A native import() sees no named exports in the bundled modules, and Jest refuses it.
    supported: { "dynamic-import": false },
    alias: Object.fromEntries(apart.map((name) => [`@moldau/${name}`, `./${name}.cjs`])),
    external: [...external, ...apart.map((name) => `*/${name}.cjs`)],
    inject,
    footer: { js: footer },
    plugins: [
      keptApart(/opentelemetry-peer\.cjs$/, `../${peerLoader}`),
      keptApart(/^\.\/run-server-process$/, "./sql-server.cjs"),
      lateSql,
      sharedClient,
      sharedSerdes,
      sharedTestkit,
      ...plugins,
    ],
  });
  return metafile;
}

/** The console's pages, with their third-party code inside. */
async function bundleForBrowsers(): Promise<Metafile> {
  const options = consoleBundles.browser as BuildOptions;
  return (await build({ ...options, absWorkingDir: root, outdir: join(draft, "console"), metafile: true })).metafile;
}

/** Bundles third-party modules into one file, and puts a module at the place of each that refers to it. */
async function bundleModules({ modules, external = [] }: Bundled): Promise<Metafile> {
  const file = join(vendor, modules[0]!, "bundle.js");
  const { metafile } = await build({
    ...common,
    ...embeddedModules,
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
  }
  return metafile;
}

/** Keeps the name and version of a third-party package beside its code, for tools that look for them. */
function describe(packageName: string, types?: string): void {
  const { name, version, license } = manifestOf(join(installed, packageName));
  const folder = join(vendor, packageName);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), `${JSON.stringify({ name, version, license, types })}\n`);
}

/** Folders of this repository's packages for Node, by name. */
function workspaceFolders(): Map<string, string> {
  const packages = JSON.parse(readFileSync(join(root, "tools/build/workspace/packages.json"), "utf8")) as Record<
    string,
    { browser?: boolean }
  >;
  const folders = Object.keys(packages).filter(
    (path) => !path.startsWith("$") && !packages[path]!.browser && !path.startsWith("apps/e2e/"),
  );
  return new Map(folders.map((folder) => [manifestOf(join(root, folder)).name, folder]));
}

/** A package that is loaded late would otherwise be missed only when a user needs it. */
function refuseUnknown(folders: Iterable<string>): void {
  const known = new Set([...dependencies, ...bundled.flatMap(({ modules }) => modules.map(packageOf))]);
  for (const folder of folders) {
    for (const name of Object.keys(manifestOf(join(root, folder)).dependencies ?? {})) {
      if (!known.has(name) && !name.startsWith("@moldau/")) {
        throw new Error(`${folder} uses ${name}: add it to "bundled" in tools/build/package/contents.ts`);
      }
    }
  }
}

/** `moldau/redrive` has a few types of its own, and imports those of the client instead of repeating them. */
function declarationsOf(library: string, source: string, folders: ReadonlyMap<string, string>): string {
  const imported = library === "redrive" ? "@moldau/client" : undefined;
  const text = bundleDeclarations(source, (name) => (name === imported ? undefined : folders.get(name)));
  return imported === undefined ? text : text.replace(`from "${imported}"`, 'from "./client.js"');
}

async function main(): Promise<void> {
  const folders = workspaceFolders();
  refuseUnknown(folders.values());
  const metafiles = await Promise.all([
    ...bundleSources(Object.fromEntries(programs.map((name) => [name, `apps/${name}/src/main.ts`])), ".cjs"),
    ...bundleSources(Object.fromEntries(Object.entries(threads).map(([name, { source }]) => [name, source])), ".cjs"),
    bundleTogether({ operator: "apps/operator/src/main.ts" }, ".cjs", {}),
    ...bundleSources(libraries, ".js", embedded),
    ...bundleSources(Object.fromEntries(late.map((name) => [name, `${lateFolders[name]}/src/index.ts`])), ".cjs", {
      apart: [],
      ...embedded,
    }),
    ...shared.map(bundleShared),
    bundleTogether({ "sql-language": "libs/sql/sql/src/index.ts" }, ".cjs", embedded),
    bundleForBrowsers(),
    ...bundled.map(bundleModules),
  ]);
  // The operator is not part of the package. The image puts it back beside the bundles that it loads.
  copyFileSync(join(draft, "operator.cjs"), join(root, "deploy/image/operator.cjs"));
  rmSync(join(draft, "operator.cjs"));
  for (const name of new Set(bundled.flatMap(({ modules }) => modules.map(packageOf)))) describe(name);
  for (const [name, source] of Object.entries(libraries)) {
    writeFileSync(join(draft, `${name}.d.ts`), declarationsOf(name, source, folders));
  }
  for (const path of foreignTypes) {
    const name = packageOf(path);
    const target = join(vendor, path);
    mkdirSync(dirname(target), { recursive: true });
    copyFileSync(join(installed, path), target);
    describe(name, relative(name, path));
  }
  const thirdParty = bundledFolders(metafiles);
  writeFileSync(join(draft, "third-party-licenses.txt"), licences(thirdParty));
  writeFileSync(join(draft, "bom.cdx.json"), `${JSON.stringify(billOfMaterials(thirdParty), null, 2)}\n`);
  rmSync(dist, { recursive: true, force: true });
  renameSync(draft, dist);
}

void main()
  .catch((error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  })
  .finally(() => rmSync(draft, { recursive: true, force: true }));
