// Finds the files outside a project that its specs depend on without a package dependency: programs that they start, pages of the
// manual that they check, and sources or test data that they reach by a relative path.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { nameOf, packages } from "./packages.mjs";

const isSpec = (file) => /\.spec\.(ts|mjs)$/.test(file);
const byName = new Map(packages.map(([path, declared]) => [nameOf(path), { path, imports: declared.imports }]));
const programs = ["app-standalone", "app-cli", "console-ui"];
const ofProgram = /^apps\/[^/]+\/(bin|dist)\b/;
const fromRoot = /^((libs|apps|tools|docs|deploy|proto)(\/|$)|[A-Z]+\.md$)/;

/** For each project, whether it has specs, and patterns for the files outside it that can change their result. */
export function referencesOf(root, projects) {
  const references = new Map();
  for (const project of projects) {
    const specs = filesIn(root, project).filter(isSpec);
    const patterns = [...outsideOf(root, specs, project)].filter((pattern) => !pattern.startsWith(`${project}/`));
    references.set(project, { hasSpecs: specs.length > 0, readsOutside: patterns.sort() });
  }
  return references;
}

/** Follows relative imports from the specs, and collects the paths and packages that these files name. */
function outsideOf(root, specs, project) {
  const patterns = new Set();
  const named = new Set();
  const files = new Set(specs);
  for (const file of files) {
    patterns.add(file);
    const isTestCode = isSpec(file) || file.includes("/testing/") || file.startsWith("tools/");
    const text = readFileSync(join(root, file), "utf8");
    for (const [, keyword, literal] of text.matchAll(/(from |import\()?["`](@moldau\/[\w-]+|[\w.][\w./-]*)/g)) {
      const isRelative = /^\.\.?\//.test(literal);
      const path = isRelative ? posix.join(dirname(file), literal) : literal;
      if (literal.startsWith("@moldau/")) named.add(literal.slice("@moldau/".length));
      else if (keyword !== undefined && isRelative) sourcesAt(root, path).forEach((source) => files.add(source));
      else if (!isTestCode || !fromRoot.test(path)) continue;
      else if (ofProgram.test(path) || path === "apps/") programs.forEach((name) => named.add(name));
      else if (existsSync(join(root, path))) {
        patterns.add(statSync(join(root, path)).isDirectory() ? posix.join(path, "**/*") : path);
      }
    }
  }
  const declared = withImports(packages.filter(([path]) => path === project).map(([path]) => nameOf(path)));
  for (const name of withImports(named)) {
    if (!declared.has(name)) patterns.add(`${byName.get(name).path}/{src,bin}/**/!(*.spec).*`);
  }
  return patterns;
}

function withImports(names) {
  const all = new Set([...names].filter((name) => byName.has(name)));
  for (const name of all) for (const imported of byName.get(name).imports) all.add(imported);
  return all;
}

function sourcesAt(root, path) {
  const candidates = [path, `${path}.ts`, `${path}/index.ts`];
  return candidates.filter((file) => existsSync(join(root, file)) && statSync(join(root, file)).isFile());
}

function filesIn(root, folder) {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (/^(dist|node_modules|testdata|\..*)$/.test(entry.name)) return [];
    return entry.isDirectory() ? filesIn(root, `${folder}/${entry.name}`) : [`${folder}/${entry.name}`];
  });
}
