// Describes the third-party packages whose code is in the bundles, where `npm audit` and `npm ls` cannot see them.
import type { Metafile } from "esbuild";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { manifestOf, packageOf, root } from "./contents";

/** Their folders, from the repository's root. */
export function bundledFolders(metafiles: readonly Metafile[]): string[] {
  const folders = new Set<string>();
  for (const path of metafiles.flatMap(({ inputs }) => Object.keys(inputs))) {
    const at = path.lastIndexOf("node_modules/");
    if (at < 0) continue;
    const start = at + "node_modules/".length;
    folders.add(path.slice(0, start) + packageOf(path.slice(start)));
  }
  return [...folders].sort();
}

export function licences(folders: readonly string[]): string {
  // Many packages have the same text, which then follows all their names once.
  const titlesByText = new Map<string, string[]>();
  for (const folder of folders) {
    const { name, version, license } = manifestOf(join(root, folder));
    const files = readdirSync(join(root, folder)).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
    const text = files.map((file) => readFileSync(join(root, folder, file), "utf8").trim()).join("\n\n");
    titlesByText.set(text, [...(titlesByText.get(text) ?? []), `${name} ${version} (${license ?? "see below"})`]);
  }
  const texts = [...titlesByText].map(([text, titles]) => `${titles.join("\n")}\n\n${text}`.trim());
  return `${texts.join(`\n\n${"-".repeat(80)}\n\n`)}\n`;
}

/** A CycloneDX 1.6 document. It has no timestamp or serial number, so that equal sources give equal packages. */
export function billOfMaterials(folders: readonly string[]): object {
  const components = new Map(folders.map(componentOf).map((component) => [component.purl, component]));
  const application = { ...componentOf("."), type: "application" };
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: application },
    components: [...components.values()],
    dependencies: [{ ref: application.purl, dependsOn: [...components.keys()] }],
  };
}

function componentOf(folder: string) {
  const { name, version, license } = manifestOf(join(root, folder));
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  return { type: "library", "bom-ref": purl, name, version, purl, licenses: license ? [{ expression: license }] : [] };
}
