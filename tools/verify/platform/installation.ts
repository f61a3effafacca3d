// A user's project: the package, installed from its tarball, and the compiled example.
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { temporaryFolder } from "../../support/suites";
import { run } from "../package-test/command";
import { root } from "../releases/releases";

export const EXAMPLE = join(root, "docs/examples/pipeline");

export interface Installation {
  /** The folder with the command `moldau`. */
  readonly bin: string;
  /** The example's program, which loads this installation's libraries. */
  readonly example: string;
}

const npm = (folder: string, ...args: string[]) => run({ folder }, "npm", args);

/** Returns the path of the tarball. */
export async function pack(): Promise<string> {
  const folder = temporaryFolder("tarball");
  await npm(root, "pack", "--pack-destination", folder);
  return join(folder, readdirSync(folder)[0]!);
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
