// Packs the replacement for kafkajs from a checkout. `moldau kafkajs pack` has the package's contents.
import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { dist, root } from "./contents";

const FIXED_NAME = "moldau-kafkajs-2.2.4.tgz";
const help = `Builds ${FIXED_NAME}, and prints its path. docs/guides/kafkajs.md shows how to install it.
It also writes a copy whose name changes with its contents, so that package managers notice an update.

  npm run pack:kafkajs                   writes them to the repository's root
  npm run pack:kafkajs -- --out ../shop  writes them to another folder
`;

function pack(out: string): string {
  execFileSync(process.execPath, [join(__dirname, "run.mjs")], { stdio: "inherit" });
  const args = [join(dist, "cli.cjs"), "kafkajs", "pack", out];
  const versioned = execFileSync(process.execPath, args, { encoding: "utf8" }).trim();
  copyFileSync(versioned, join(out, FIXED_NAME));
  console.error(`Package managers do not notice a new ${FIXED_NAME}. To update a project, use ${versioned}`);
  return join(out, FIXED_NAME);
}

const { values } = parseArgs({
  options: { out: { type: "string", default: root }, help: { type: "boolean", short: "h" } },
});
console.log(values.help ? help : pack(resolve(values.out)));
