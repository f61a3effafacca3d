// Tells nx the targets of every library, app and tool, and what their results depend on.
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { byName, suites } from "./commands.mjs";
import { referencesOf } from "./references.mjs";
import { projectNameOf, packages } from "./packages.mjs";

const here = "tools/build/workspace";
const suiteAt = new Map([...byName(suites)].map(([name, { folder }]) => [folder, name]));
const packageAt = new Map(packages);

/** Every project has a README; tools have no package.json. */
export const createNodesV2 = [
  "{libs/*,libs/*/*,apps/*,apps/e2e/*,tools/*/*}/README.md",
  (readmes, _options, { workspaceRoot }) => {
    const paths = readmes.map(dirname).filter((path) => packageAt.has(path) || path.startsWith("tools/"));
    const references = referencesOf(workspaceRoot, paths);
    return paths.map((path) => {
      const project = { name: projectNameOf(path), targets: targetsOf(workspaceRoot, path, references.get(path)) };
      return [`${path}/README.md`, { projects: { [path]: project } }];
    });
  },
];

function targetsOf(workspaceRoot, path, { hasSpecs, readsOutside }) {
  const tsc = `node ${here}/tsc.mjs {projectRoot}`;
  const bundle = `node ${here}/bootstrap.mjs bundle`;
  const targets = {
    lint: {
      command: "eslint --max-warnings 0 --no-error-on-unmatched-pattern {projectRoot}",
      inputs: ["default", "^production", "{workspaceRoot}/eslint.config.mjs", `{workspaceRoot}/${here}/*.{mjs,json}`],
      cache: true,
    },
  };
  if (hasSpecs) {
    targets.test = {
      command: "jest --silent --roots {projectRoot}",
      dependsOn: [{ projects: [projectNameOf(here)], target: "bundle" }],
      inputs: [
        "default",
        "^production",
        ...["jest.config.cjs", `${here}/jest-*`, ...readsOutside].map((pattern) => `{workspaceRoot}/${pattern}`),
      ],
      cache: true,
    };
  }
  // Suites depend on installed servers too, so their results are not cached.
  if (suiteAt.has(path)) {
    const sources = "{workspaceRoot}/{libs,apps}/**/src/**/!(*.spec).*";
    const inputs = [
      "default",
      sources,
      ...["tools/support", "docs", "deploy"].map((each) => `{workspaceRoot}/${each}/**/*`),
    ];
    targets.verify = { command: `npm run verify -- ${suiteAt.get(path)} --brief`, inputs, parallelism: false };
  }
  // All programs are bundled together, which takes less time than restoring them from a cache.
  if (path === here) targets.bundle = { command: bundle };
  if (!existsSync(join(workspaceRoot, path, "tsconfig.json"))) return targets;
  targets.build = path.startsWith("apps/")
    ? { command: `${tsc} && ${bundle}`, dependsOn: ["^build"] }
    : {
        command: tsc,
        dependsOn: ["^build"],
        inputs: ["production", "^production"],
        outputs: ["{projectRoot}/dist", "!{projectRoot}/dist/*.cjs*", "!{projectRoot}/dist/console"],
        cache: true,
      };
  return targets;
}
