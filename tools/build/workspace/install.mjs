// Installs the third-party packages of a checkout. It needs no package itself, since it must run in a fresh clone.
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { root } from "./packages.mjs";

const sha256 = (data) => createHash("sha256").update(data).digest("hex");

const onlyForPacking = /^(typescript$|@types\/|@moldau\/)/;

/** Each stamp holds the hash of the lock file that was installed. */
const productStamp = join(root, "node_modules/.moldau-product-installed");
const toolchainStamp = join(root, "node_modules/.moldau-installed");

/**
 * Installs the packages if the lock file has changed since the last installation.
 * @param toolchain false omits the test and lint tools, which are three quarters of the size, unless the checkout had them before
 * @param keepInstalled adds to `node_modules` instead of replacing it
 */
export async function ensureInstalled({ toolchain = true, keepInstalled = false } = {}) {
  const wanted = sha256(readFileSync(join(root, "package-lock.json")));
  const isCurrent = (stamp) => existsSync(stamp) && readFileSync(stamp, "utf8") === wanted;
  const isInstalled = () => isCurrent(toolchainStamp) || (!toolchain && isCurrent(productStamp));
  if (isInstalled()) return;
  // Tests start several commands at once, and two installations destroy each other.
  const claim = join(tmpdir(), `moldau-install-${sha256(root).slice(0, 12)}`);
  while (!claimed(claim)) await delay(200);
  process.once("exit", release);
  if (!isInstalled()) {
    if (toolchain || existsSync(toolchainStamp)) {
      // A cluster may be running from the installed packages, so the others are added to them.
      const command = keepInstalled || isCurrent(productStamp) ? ["install", "--no-save"] : ["ci"];
      await npm("Installing packages, with the test tools", [...command, "--workspaces", "--include-workspace-root"]);
      writeFileSync(toolchainStamp, wanted);
    } else {
      await installProduct();
      writeFileSync(productStamp, wanted);
    }
  }
  process.off("exit", release);
  release();

  function release() {
    rmSync(claim, { force: true });
  }
}

/**
 * Installs the root's dependencies at their locked versions, from a manifest without workspaces. In the checkout itself, npm
 * would spend most of its time on the workspaces, and would add DuckDB, which is an optional peer of the root.
 */
async function installProduct() {
  const read = (name) => JSON.parse(readFileSync(join(root, name), "utf8"));
  const { dependencies, devDependencies, optionalDependencies } = read("package.json");
  const lock = read("package-lock.json");
  const needed = Object.entries({ ...dependencies, ...devDependencies }).filter(([name]) => !onlyForPacking.test(name));
  const manifest = { dependencies: Object.fromEntries(needed), optionalDependencies };
  const entries = Object.entries(lock.packages).filter(([path]) => path.startsWith("node_modules/"));
  const packages = Object.fromEntries([["", manifest], ...entries.filter(([, { link }]) => !link)]);

  const staging = join(root, ".install");
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging);
  writeFileSync(join(staging, "package.json"), JSON.stringify(manifest));
  writeFileSync(join(staging, "package-lock.json"), JSON.stringify({ ...lock, packages }));
  // Unlike `npm ci`, this omits the locked packages that the manifest does not need.
  await npm("Installing the packages that a cluster needs", ["install", "--no-save", "--prefix", ".install"]);
  rmSync(join(root, "node_modules"), { recursive: true, force: true });
  renameSync(join(staging, "node_modules"), join(root, "node_modules"));
  rmSync(staging, { recursive: true });

  for (const [path, { link, resolved }] of entries) {
    if (!link) continue;
    const folder = dirname(join(root, path));
    mkdirSync(folder, { recursive: true });
    // Windows allows a junction without privileges; other systems ignore the type.
    symlinkSync(relative(folder, join(root, resolved)), join(root, path), "junction");
  }
  // npm would link the command as well. On Windows, `npx moldau` finds it through the root's manifest.
  if (process.platform !== "win32")
    symlinkSync("../@moldau/app-cli/bin/moldau.cjs", join(root, "node_modules/.bin/moldau"));
}

/** Runs npm, and counts the archives in its log of downloads. Exits if npm fails. */
async function npm(title, args) {
  const startMs = performance.now();
  const { isTTY } = process.stderr;
  let archives = 0;
  const show = (end) => {
    const seconds = Math.round((performance.now() - startMs) / 1000);
    process.stderr.write(`${isTTY ? "\r" : ""}${title}: ${archives} fetched, ${seconds} s${isTTY ? end : "\n"}`);
  };
  show("");
  const timer = setInterval(show, isTTY ? 200 : 10_000, "");
  const options = ["--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier", "--no-color"];
  const child = spawn("npm", [...args, ...options, "--loglevel=http"], {
    cwd: root,
    stdio: ["ignore", "ignore", "pipe"],
    shell: process.platform === "win32",
  });
  const messages = [];
  createInterface(child.stderr).on("line", (line) => {
    if (/^npm http (fetch GET 200|cache) .*\.tgz/.test(line)) archives++;
    else if (!/^npm (http|notice|warn deprecated) /.test(line)) messages.push(line);
  });
  const [status] = await once(child, "close");
  clearInterval(timer);
  show("\n");
  if (status === 0) return;
  console.error(messages.join("\n"));
  process.exit(status ?? 1);
}

/** Makes a file that names this process. False while it names another one that lives. */
function claimed(file) {
  try {
    writeFileSync(file, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (error.code !== "EEXIST") throw error;
  }
  try {
    process.kill(Number(readFileSync(file, "utf8")) || process.pid, 0);
  } catch {
    rmSync(file, { force: true });
  }
  return false;
}
