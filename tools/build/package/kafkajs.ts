// Packs `moldau/kafkajs` as a package of its own, which takes the place of kafkajs in an application's dependencies.
import { execFileSync, execSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { dist, manifestOf, peerLoader, root } from "./contents";

const help = `Builds moldau-kafkajs-2.2.4.tgz, and prints its path. docs/guides/kafkajs.md shows how to install it.

  npm run pack:kafkajs                   writes it to the repository's root
  npm run pack:kafkajs -- --out ../shop  writes it to another folder
`;

/** Dependents check the version of kafkajs; OpenTelemetry's instrumentation silently skips one that it does not know. */
const VERSION = "2.2.4";
const FILES = [
  "LICENSE",
  peerLoader,
  "dist/kafkajs.js",
  "dist/client.js",
  "dist/zstd-binary.cjs",
  "dist/third-party-licenses.txt",
  "dist/node_modules/@bokuweb",
  // The client refers to these, so an application's bundler must find them.
  "dist/node_modules/https-proxy-agent",
  "dist/node_modules/jose",
  "dist/node_modules/node-forge",
];

function writeContents(folder: string): void {
  for (const file of FILES) cpSync(join(root, file), join(folder, file), { recursive: true });
  cpSync(join(dist, "kafkajs.d.ts"), join(folder, "types/index.d.ts"));
  // Plain assignments can be found by `import` and replaced by mocks, and let a default import return the whole module.
  const names = Object.keys(createRequire(__filename)(join(dist, "kafkajs.js")) as object);
  const lines = [
    'const library = require("./dist/kafkajs.js");',
    ...names.map((name) => `exports.${name} = library.${name};`),
  ];
  writeFileSync(join(folder, "index.js"), `${lines.join("\n")}\n`);
  const { version, license, engines, dependencies } = manifestOf(root);
  const manifest = {
    name: "moldau-kafkajs",
    version: VERSION,
    description: `The API of kafkajs ${VERSION} on the client of Moldau ${version}`,
    license,
    engines,
    main: "index.js",
    types: "types/index.d.ts",
    files: ["dist", "types", peerLoader],
    dependencies,
  };
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
}

function pack(out: string): string {
  execFileSync(process.execPath, [join(__dirname, "run.mjs")], { stdio: "inherit" });
  const folder = mkdtempSync(join(tmpdir(), "moldau-kafkajs-"));
  try {
    writeContents(folder);
    const name = execSync("npm pack . --silent", { cwd: folder, encoding: "utf8" }).trim();
    mkdirSync(out, { recursive: true });
    cpSync(join(folder, name), join(out, name));
    return join(out, name);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const { values } = parseArgs({
  options: { out: { type: "string", default: root }, help: { type: "boolean", short: "h" } },
});
console.log(values.help ? help : pack(resolve(values.out)));
