// Writes deploy/image/roles/ROLE: a role's program with only the code that it can load, which is what its image contains.
//   node --import tsx tools/build/package/role.ts ROLE...
import type { Metafile } from "esbuild";
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { threads } from "../workspace/late-bundles.json";
import { bundleInChunks } from "./chunks";
import { type Bundled, bundled, manifestOf, packageOf, peerLoader, root } from "./contents";
import { bundleForBrowsers, bundleModules, listThirdParty, ownCode } from "./parts";

/** The layout is that of the package, so the code finds its files in the same places. */
async function writeRole(role: string, folder: string): Promise<void> {
  const draft = join(folder, "dist");
  mkdirSync(draft, { recursive: true });
  const sources = { [`${role}.cjs`]: `apps/${role}/src/main.ts` };
  for (const [name, { source, startedBy }] of Object.entries(threads))
    if (startedBy.includes(`apps/${role}`)) sources[`${name}.cjs`] = source;
  const own = await bundleInChunks(sources, { ...ownCode, outdir: draft });
  const modules = modulesOf(own, draft).map((each) => bundleModules(draft, each));
  listThirdParty(draft, [own, ...(await Promise.all([bundleForBrowsers(draft), ...modules]))]);
  mkdirSync(dirname(join(folder, peerLoader)), { recursive: true });
  for (const file of [peerLoader, "LICENSE"]) writeFileSync(join(folder, file), readFileSync(join(root, file)));
  // Every role loads the codecs and koffi. npm chooses their binaries for the system of the image.
  const { version, license, engines, dependencies, optionalDependencies } = manifestOf(root);
  const manifest = {
    name: "moldau-role",
    version,
    private: true,
    license,
    engines,
    dependencies,
    optionalDependencies,
  };
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
}

/**
 * The third-party modules that the code in `draft` can load. esbuild does not see the calls of `createRequire`, so a module counts if
 * a bundled package depends on it, and the code has its name.
 */
function modulesOf({ inputs }: Metafile, draft: string): Bundled[] {
  const folders = new Set(Object.keys(inputs).flatMap((path) => /^(?:libs|apps)\/.+?(?=\/src\/)/.exec(path) ?? []));
  const declared = new Set(
    [...folders].flatMap((each) => Object.keys(manifestOf(join(root, each)).dependencies ?? {})),
  );
  // Long lines are continued with a backslash, also within strings.
  const code = readdirSync(draft)
    .map((file) => readFileSync(join(draft, file), "utf8").replaceAll("\\\n", ""))
    .join("\n");
  const isLoaded = (name: string) => declared.has(packageOf(name)) && code.includes(`"${name}"`);
  const found = new Set(bundled.filter(({ modules }) => modules.some(isLoaded)));
  for (const { external = [] } of found)
    for (const each of bundled) if (each.modules.some((name) => external.includes(name))) found.add(each);
  return [...found];
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)));
}

/** Replaces file by file, because the build of an image may be reading the folder. The manifest comes last, and dates the build. */
function publish(draft: string, target: string): void {
  const files = new Set(filesIn(draft).filter((file) => file !== "package.json")).add("package.json");
  mkdirSync(target, { recursive: true });
  for (const file of filesIn(target)) if (!files.has(file)) rmSync(join(target, file), { force: true });
  for (const file of files) {
    mkdirSync(dirname(join(target, file)), { recursive: true });
    renameSync(join(draft, file), join(target, file));
  }
}

async function main(): Promise<void> {
  // An image keeps the modes of these files, and its user does not own them.
  process.umask(0o022);
  for (const role of process.argv.slice(2)) {
    const draft = join(root, `node_modules/.moldau-${role}-${process.pid}`);
    try {
      await writeRole(role, draft);
      publish(draft, join(root, "deploy/image/roles", role));
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
  }
}

void main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
