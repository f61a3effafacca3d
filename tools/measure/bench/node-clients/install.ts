// Puts the clients that are compared in place: the project's own as its package has it, the others from npm.
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";

const root = join(__dirname, "../../../..");
const work = join(__dirname, "../.work/node-clients");
const confluent = join(work, "node_modules/@confluentinc/kafka-javascript");
const call = promisify(execFile);

/** The bundle of `moldau/client`. */
export const ownClient = join(root, "dist/client.js");
/** The other clients are resolved from here. */
export const manifest = join(work, "package.json");

/** Does only what is missing. Rejects if a client cannot be had. */
export async function install(): Promise<void> {
  await call(process.execPath, [join(root, "tools/build/package/run.mjs")], { cwd: root });
  // Without the name: jest objects to two packages that share one.
  const { dependencies } = JSON.parse(readFileSync(join(__dirname, "package.json"), "utf8")) as {
    dependencies: object;
  };
  const wanted = JSON.stringify({ private: true, dependencies });
  if (!existsSync(confluent) || readFileSync(manifest, "utf8") !== wanted) {
    console.error("installing the other clients …");
    rmSync(work, { recursive: true, force: true });
    mkdirSync(work, { recursive: true });
    writeFileSync(manifest, wanted);
    const flags = ["--no-audit", "--no-fund", "--no-package-lock", "--engine-strict=false", "--ignore-scripts"];
    await call("npm", ["install", ...flags], { cwd: work });
  }
  if (!existsSync(join(confluent, "build/Release/confluent-kafka-javascript.node"))) await installBinary();
}

/** It comes from GitHub, or is compiled: with the system's libraries, since a static build would have to fetch the sources of others. */
async function installBinary(): Promise<void> {
  console.error("fetching or compiling the binary of @confluentinc/kafka-javascript (up to ten minutes) …");
  const prefix = dirname(dirname(process.execPath));
  const headers = existsSync(join(prefix, "include/node")) ? { npm_config_nodedir: prefix } : {};
  await call("npm", ["run", "install", "--ignore-scripts=false"], {
    cwd: confluent,
    env: { CKJS_LINKING: "dynamic", JOBS: String(availableParallelism()), ...process.env, ...headers },
    maxBuffer: 64 << 20,
  });
}
