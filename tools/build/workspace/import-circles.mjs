// Names the circles among files that import one another, types included: `node tools/build/workspace/import-circles.mjs`.
import { existsSync, readFileSync } from "node:fs";
import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";

const root = join(dirname(fileURLToPath(import.meta.url)), "../../..");

/** Groups of two or more nodes that reach one another. Tarjan's algorithm. */
export function circlesOf(edges) {
  const found = [];
  const order = new Map();
  const lowest = new Map();
  const path = [];
  const visit = (node) => {
    order.set(node, order.size);
    lowest.set(node, order.get(node));
    path.push(node);
    for (const next of edges.get(node) ?? []) {
      if (!order.has(next)) visit(next);
      if (path.includes(next)) lowest.set(node, Math.min(lowest.get(node), lowest.get(next)));
    }
    if (lowest.get(node) !== order.get(node)) return;
    const circle = path.splice(path.indexOf(node));
    if (circle.length > 1) found.push(circle);
  };
  for (const node of edges.keys()) if (!order.has(node)) visit(node);
  return found;
}

/** Relative imports of each file, as paths from the root. */
function importsOf(files) {
  return new Map(
    files.map((file) => {
      const { importedFiles } = ts.preProcessFile(readFileSync(join(root, file), "utf8"));
      const imported = importedFiles
        .filter(({ fileName }) => fileName.startsWith("."))
        .map(({ fileName }) => join(dirname(file), fileName))
        .flatMap((path) =>
          [`${path}.ts`, `${path}.tsx`, `${path}/index.ts`].filter((each) => existsSync(join(root, each))),
        );
      return [file, imported];
    }),
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { stdout } = spawnSync("git", ["ls-files", "-co", "--exclude-standard", "*.ts", "*.tsx"], {
    cwd: root,
    encoding: "utf8",
  });
  const files = stdout
    .split("\n")
    .filter((file) => file !== "" && !file.endsWith(".spec.ts") && existsSync(join(root, file)));
  const circles = circlesOf(importsOf(files));
  for (const circle of circles) console.error(`files import one another:\n  ${circle.join("\n  ")}`);
  process.exit(circles.length > 0 ? 1 : 0);
}
