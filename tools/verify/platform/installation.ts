// A user's project: the package, installed from its tarball, and the compiled example.
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { temporaryFolder } from "../../support/suites";
import { run } from "../package-test/command";
import { releaseTree, root } from "../releases/releases";

export const EXAMPLE = join(root, "docs/examples/pipeline");

export interface Installation {
  /** The folder with the command `moldau`. */
  readonly bin: string;
  /** The example's program, which loads this installation's libraries. */
  readonly example: string;
}

const npm = (folder: string, ...args: string[]) => run({ folder, node: process.execPath }, "npm", args);

/** Returns the path of the tarball. */
export async function pack(tree = root): Promise<string> {
  const folder = temporaryFolder("tarball");
  await npm(tree, "pack", "--pack-destination", folder);
  return join(folder, readdirSync(folder)[0]!);
}

export function packRelease(commit: string): Promise<string> {
  const { directory } = releaseTree(commit, temporaryFolder("release"));
  // The package's build copies files from the tree's own node_modules.
  for (const name of readdirSync(join(root, "node_modules"))) {
    const link = join(directory, "node_modules", name);
    if (!name.startsWith(".") && !existsSync(link)) symlinkSync(join(root, "node_modules", name), link, "junction");
  }
  return pack(directory);
}

export async function install(tarball: string, folder: string): Promise<Installation> {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), "{}\n");
  await npm(folder, "install", "--prefer-offline", "--no-audit", resolve(tarball));
  const example = join(folder, "example.cjs");
  const entryPoints = [join(EXAMPLE, "main.ts")];
  await build({ entryPoints, outfile: example, bundle: true, platform: "node", packages: "external" });
  return { bin: join(folder, "node_modules/.bin"), example };
}

/** Release 0.4, which `--from` can name, rejects these options of the example, so the shop begins to use them with its upgrade. */
const NEW_OPTIONS = /\bwaitsDuringOutages: true,?/g;

export async function installRelease(tarball: string, folder: string): Promise<Installation> {
  const installation = await install(tarball, folder);
  writeFileSync(installation.example, readFileSync(installation.example, "utf8").replace(NEW_OPTIONS, ""));
  return installation;
}
