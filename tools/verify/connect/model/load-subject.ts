import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import type * as connectors from "./subject";

export type Subject = typeof connectors & {
  /** Moves the connectors' clock forward, so that a seed need not wait for their periodic work. */
  advanceClock(ms: number): void;
};

const ROOT = join(__dirname, "../../../..");
let builds = 0;

/** Bundles the connectors of a checkout. They use the database drivers of this one. */
export async function loadSubject({
  checkout = ROOT,
  plugins = [],
}: { checkout?: string; plugins?: Plugin[] } = {}): Promise<Subject> {
  const folder = join(ROOT, "node_modules/.cache");
  mkdirSync(folder, { recursive: true });
  const outfile = join(folder, `capture-model-${process.pid}-${builds++}.cjs`);
  await build({
    stdin: { contents: readFileSync(join(__dirname, "subject.ts"), "utf8"), resolveDir: checkout },
    bundle: true,
    platform: "node",
    conditions: ["@moldau/source"],
    external: ["pg", "mysql2", "iconv-lite"],
    define: { "Date.now": "advancedNow" },
    banner: { js: '"use strict"; let clockLeadMs = 0; const advancedNow = () => Date.now() + clockLeadMs;' },
    footer: { js: "module.exports.advanceClock = (ms) => void (clockLeadMs += ms);" },
    logLevel: "error",
    outfile,
    plugins,
  });
  try {
    return createRequire(__filename)(outfile) as Subject;
  } finally {
    rmSync(outfile);
  }
}
