// Packs `moldau/kafkajs` as a package that takes the place of kafkajs in an application's dependencies.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { createTar } from "nanotar";
import { readManifest } from "./manifest";

/** Dependents check the version of kafkajs, and tracers silently skip one that they do not know. */
const KAFKAJS_VERSION = "2.2.4";
const COPIED = [
  "LICENSE",
  "libs/sdk/client/opentelemetry-peer.cjs",
  "dist/third-party-licenses.txt",
  // The client refers to these, so an application's bundler must find them.
  ...["croner", "https-proxy-agent", "jose", "node-forge"].map((name) => `dist/node_modules/${name}`),
];
/** A fixed time gives equal contents an equal file. It is the one that `npm pack` uses. */
const MODIFIED_MS = Date.UTC(1985, 9, 26, 8, 15);

/**
 * Writes the package into a folder, and returns the file's name. Package managers do not read a locked file again, so the name
 * changes with the contents.
 */
export function writeTarball(folder: string): string {
  const root = builtRoot();
  const entries = Object.entries(contentsOf(root)).map(([name, data]) => ({ name: `package/${name}`, data }));
  const bytes = gzipSync(createTar(entries, { attrs: { mtime: MODIFIED_MS, mode: "644" } }), { level: 9 });
  const hash = createHash("sha256").update(bytes).digest("hex").slice(0, 8);
  const name = `moldau-kafkajs-${readManifest(root)!.version}-${hash}.tgz`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, name), bytes);
  return name;
}

/** The paths of a file in dist, and of the chunks that it loads directly or through others. */
function codeOf(root: string, file: string): string[] {
  const names = new Set([file]);
  for (const name of names) {
    // The build continues long lines with a backslash, also inside a string.
    const code = readFileSync(join(root, "dist", name), "utf8").replaceAll("\\\n", "");
    for (const [, chunk] of code.matchAll(/require\(\s*"\.\/([\w-]+\.js)"/g)) names.add(chunk!);
  }
  return [...names].map((name) => `dist/${name}`);
}

/** The folder of the package `moldau`. A checkout builds its libraries first. */
function builtRoot(): string {
  let root = __dirname;
  while (readManifest(root)?.name !== "moldau") {
    if (root === dirname(root)) throw new Error('this command needs the package "moldau"; install it with npm');
    root = dirname(root);
  }
  const build = join(root, "tools/build/package/run.mjs");
  if (existsSync(build)) execFileSync(process.execPath, [build], { stdio: ["ignore", 2, 2] });
  return root;
}

function contentsOf(root: string): Record<string, string | Uint8Array> {
  const filesOf = (path: string): string[] =>
    statSync(join(root, path)).isDirectory()
      ? readdirSync(join(root, path))
          .sort()
          .flatMap((name) => filesOf(`${path}/${name}`))
      : [path];
  const { version, license, engines, dependencies } = readManifest(root)!;
  const manifest = {
    // pnpm names a package's folder after this field, and tracers recognize the folder.
    name: "kafkajs",
    version: KAFKAJS_VERSION,
    description: `The API of kafkajs ${KAFKAJS_VERSION} on the client of Moldau ${version}`,
    moldau: version,
    license,
    engines,
    main: "index.js",
    types: "types/index.d.ts",
    dependencies,
  };
  const names = Object.keys(createRequire(__filename)(join(root, "dist/kafkajs.js")) as object);
  // Plain assignments can be found by `import` and replaced by mocks, and let a default import return the whole module.
  const assignments = names.map(
    (name) => `exports.${name} = ${name === "Kafka" ? 'require("./src")' : `library.${name}`};\n`,
  );
  return {
    "package.json": `${JSON.stringify(manifest, null, 2)}\n`,
    "index.js": `const library = require("./dist/kafkajs.js");\n${assignments.join("")}`,
    // Datadog's tracer replaces the class that this file of kafkajs exports.
    "src/index.js": 'module.exports = require("../dist/kafkajs.js").Kafka;\n',
    "types/index.d.ts": readFileSync(join(root, "dist/kafkajs.d.ts")),
    ...Object.fromEntries(
      [...COPIED.flatMap(filesOf), ...codeOf(root, "kafkajs.js")].map((path) => [path, readFileSync(join(root, path))]),
    ),
  };
}
