// Writes the folder dist: the bundled programs and libraries that make the repository's root an npm package.
import { build, type Metafile } from "esbuild";
import { copyFileSync, globSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { threads } from "../workspace/late-bundles.json";
import { bundleInChunks, compact } from "./chunks";
import { bundled, dist, foreignTypes, libraries, manifestOf, packageOf, programs, root } from "./contents";
import { bundleDeclarations } from "./declarations";
import { bundleForBrowsers, bundleModules, dependencies, describe, listThirdParty, ownCode } from "./parts";

const installed = join(root, "node_modules");
/** Written first, and put into place when it is whole: another build, or `npm pack`, may run at the same time. */
const draft = join(installed, `.moldau-package-${process.pid}`);
const vendor = join(draft, "node_modules");

function bundleSources(): Promise<Metafile> {
  const sources = [
    ...programs.map((name) => [`${name}.cjs`, `apps/${name}/src/main.ts`] as const),
    ...Object.entries(threads).map(([name, { source }]) => [`${name}.cjs`, source] as const),
    ...Object.entries(libraries).map(([name, source]) => [`${name}.js`, source] as const),
  ];
  return bundleInChunks(Object.fromEntries(sources), { ...ownCode, outdir: draft });
}

/** The operator is not part of the package. The image puts it into dist, where it finds the third-party modules. */
async function bundleOperator(): Promise<Metafile> {
  const { metafile } = await build({
    ...ownCode,
    ...compact,
    entryPoints: ["apps/operator/src/main.ts"],
    outfile: "deploy/image/operator.cjs",
    supported: { "dynamic-import": false },
  });
  return metafile;
}

/** Folders of this repository's packages for Node, by name. */
function workspaceFolders(): Map<string, string> {
  const manifests = globSync(["libs/base/package.json", "libs/*/*/package.json", "apps/*/package.json"], { cwd: root });
  const packages = manifests.map(dirname).map((folder) => ({ folder, ...manifestOf(join(root, folder)) }));
  return new Map(packages.filter(({ nx }) => !nx?.tags.includes("browser")).map(({ name, folder }) => [name, folder]));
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
  mkdirSync(draft);
  const metafiles = await Promise.all([
    bundleSources(),
    bundleOperator(),
    bundleForBrowsers(draft),
    ...bundled.map((each) => bundleModules(draft, each)),
  ]);
  for (const [name, source] of Object.entries(libraries)) {
    writeFileSync(join(draft, `${name}.d.ts`), declarationsOf(name, source, folders));
  }
  for (const path of foreignTypes) {
    const name = packageOf(path);
    const target = join(vendor, path);
    mkdirSync(dirname(target), { recursive: true });
    copyFileSync(join(installed, path), target);
    describe(draft, name, relative(name, path));
  }
  listThirdParty(draft, metafiles);
  rmSync(dist, { recursive: true, force: true });
  renameSync(draft, dist);
}

void main()
  .catch((error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  })
  .finally(() => rmSync(draft, { recursive: true, force: true }));
