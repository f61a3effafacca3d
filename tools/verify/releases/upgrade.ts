// `npm run verify -- upgrade`: the rolling upgrade of tools/verify/chaos from each release, or from the one that --from names.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { hasCommit, releases, root } from "./releases";

const args = process.argv.slice(2);

async function upgrade(...more: string[]): Promise<number> {
  const run = spawn(process.execPath, [join(root, "tools/verify/chaos/run.mjs"), "--upgrade", ...more], {
    stdio: "inherit",
  });
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => run.kill(signal));
  const [status] = (await once(run, "exit")) as [number | null];
  return status ?? 1;
}

async function main(): Promise<number> {
  if (args.some((arg) => /^(--from(=.*)?|--help|-h)$/.test(arg))) return upgrade(...args);
  // Each run takes a minute. Rolling upgrades are promised from the last release, and the first one differs most.
  for (const release of args.includes("--brief") ? [releases[0]!, releases.at(-1)!] : releases) {
    if (!hasCommit(release)) {
      console.log(`SKIPPED upgrade from ${release}: this clone has no such commit; run git fetch --unshallow`);
      continue;
    }
    const own = args.map((arg, at) => (args[at - 1] === "--keep" ? join(arg, release) : arg));
    const status = await upgrade("--from", release, ...own);
    if (status !== 0) return status;
  }
  return 0;
}

void main().then((status) => (process.exitCode = status));
