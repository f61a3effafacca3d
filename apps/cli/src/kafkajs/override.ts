// Makes a project's package manager install a tarball, Moldau's replacement for kafkajs, wherever kafkajs is required. Each of
// npm, pnpm and Yarn has its own setting for such an override.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseDocument } from "yaml";
import { type Manifest, readManifest } from "./manifest";

const LOCK_FILES = { npm: "package-lock.json", pnpm: "pnpm-lock.yaml", yarn: "yarn.lock" };
export type PackageManager = keyof typeof LOCK_FILES;

export function projectManifest(folder: string): Manifest {
  const manifest = readManifest(folder);
  if (manifest !== undefined) return manifest;
  throw new Error(`${folder} has no package.json; run this command in the root folder of the project`);
}

export function packageManagerOf(folder: string): PackageManager {
  const declared = projectManifest(folder).packageManager?.split("@")[0];
  const locks = Object.entries({ ...LOCK_FILES, bun: "bun.lock" }).filter(([, file]) => existsSync(join(folder, file)));
  const root = locks.length === 0 ? workspaceAbove(folder) : undefined;
  if (root !== undefined) {
    throw new Error(
      `only the root of a workspace can override kafkajs; run this command in ${root}, ` +
        "or add --package-manager if this folder is a project of its own",
    );
  }
  const [name = "npm", ...others] = declared ? [declared] : locks.map(([name]) => name);
  if (others.length === 0 && Object.hasOwn(LOCK_FILES, name)) return name as PackageManager;
  throw new Error(
    `the project uses ${[name, ...others].join(" and ")}; choose npm, pnpm or yarn with --package-manager`,
  );
}

function workspaceAbove(folder: string): string | undefined {
  const parent = dirname(folder);
  if (parent === folder) return undefined;
  const isRoot = existsSync(join(parent, "pnpm-workspace.yaml")) || readManifest(parent)?.workspaces !== undefined;
  return isRoot ? parent : workspaceAbove(parent);
}

/** Returns the names of the changed files. `major` is the package manager's major version. */
export function writeOverride(
  folder: string,
  tarball: string,
  manager: { name: PackageManager; major: number },
): string[] {
  const manifest = projectManifest(folder);
  const kafkajs = `file:./${tarball}`;
  const fields = (["dependencies", "devDependencies", "optionalDependencies"] as const).filter(
    (field) => manifest[field]?.kafkajs,
  );
  for (const field of fields.length > 0 ? fields : ["dependencies" as const])
    manifest[field] = { ...manifest[field], kafkajs };
  const changed = ["package.json"];
  const workspaceFile = join(folder, "pnpm-workspace.yaml");
  const workspace = parseDocument(existsSync(workspaceFile) ? readFileSync(workspaceFile, "utf8") : "");
  if (manager.name === "npm") manifest.overrides = { ...manifest.overrides, kafkajs: "$kafkajs" };
  else if (manager.name === "yarn") manifest.resolutions = { ...manifest.resolutions, kafkajs };
  else if (manager.major >= 11 || workspace.has("overrides")) {
    // pnpm 11 reads its settings only from this file, and pnpm 10 does not merge the two places.
    workspace.setIn(["overrides", "kafkajs"], kafkajs);
    writeFileSync(workspaceFile, workspace.toString());
    changed.push("pnpm-workspace.yaml");
  } else manifest.pnpm = { ...manifest.pnpm, overrides: { ...manifest.pnpm?.overrides, kafkajs } };
  const file = join(folder, "package.json");
  const before = readFileSync(file, "utf8");
  const text = `${JSON.stringify(manifest, null, /^[ \t]+/m.exec(before)?.[0] ?? 2)}\n`;
  writeFileSync(file, before.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text);
  return changed;
}
