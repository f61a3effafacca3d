// Records the fixture of a release by running its built checkout. The README has the command.
import "./past-clock.cjs";
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { constants, zstdCompressSync } from "node:zlib";
import { eventually, quietPeriod } from "@moldau/e2e-support";
import { archivePath, asJson, extract, reportPath } from "./fixture-files";
import { OPENINGS, STORED_FOLDERS, writeAll } from "./scenario";
import type { Libraries, Site } from "./site";
import type { Check } from "./subject";

/** An observation is final if it stays the same for this long. */
const SETTLED_MS = 3000;
const PATIENCE_MS = 90_000;

const [release = "", checkout] = process.argv.slice(2);
if (!/^0\.\d+$/.test(release) || checkout === undefined) {
  console.error("Give a release and the folder of its built checkout, such as: 0.8 ../moldau-0.8");
  process.exit(2);
}
const minor = Number(release.slice(2));
const load = createRequire(resolve(checkout, "package.json"));
const libraries: Libraries = {
  client: () => load("./dist/client.js") as ReturnType<Libraries["client"]>,
  serdes: () => load("./dist/serdes.js") as ReturnType<Libraries["serdes"]>,
  streams: () => load("./dist/streams.js") as ReturnType<Libraries["streams"]>,
};
const env = { NODE_OPTIONS: `--require ${JSON.stringify(join(__dirname, "past-clock.cjs"))}` };
const report: Record<string, unknown> = {};

/** The first observation of a name is recorded, and the release itself must repeat it after it has opened the fixture. */
const check: Check = (name, observe) =>
  eventually(
    async () => {
      const seen = asJson(await observe());
      if (!(name in report)) {
        await quietPeriod(SETTLED_MS);
        assert.deepEqual(asJson(await observe()), seen);
        report[name] = seen;
      }
      assert.deepEqual(seen, report[name]);
    },
    { timeoutMs: PATIENCE_MS },
  );

async function inFolder(folder: string, run: (site: Site) => Promise<void>): Promise<void> {
  await run({ minor, folder, checkout: resolve(checkout!), libraries, env });
  rmSync(folder, { recursive: true });
}

async function record(): Promise<void> {
  await inFolder(mkdtempSync(join(tmpdir(), "moldau-stored-")), async (site) => {
    await writeAll(site, check);
    const folders = STORED_FOLDERS.filter((name) => existsSync(join(site.folder, name)));
    const flags = ["--format=gnu", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--mtime=@0"];
    // A node's reserve of disk space consists of random bytes, and is created again.
    const omitted = ["--exclude=.moldau_reserve_*", "--exclude=data/log"];
    const tar = execFileSync("tar", ["-c", ...flags, ...omitted, ...folders], { cwd: site.folder, maxBuffer: 2 ** 30 });
    writeFileSync(archivePath(minor), zstdCompressSync(tar, { params: { [constants.ZSTD_c_compressionLevel]: 19 } }));
  });
  for (const opening of OPENINGS.filter(({ since }) => minor >= since)) {
    console.log(`${release}: ${opening.title}`);
    await inFolder(extract(minor), (site) => opening.run(site, check));
  }
  writeFileSync(reportPath(minor), `${JSON.stringify(report, null, 2)}\n`);
}

void record();
