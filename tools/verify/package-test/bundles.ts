// Applications that esbuild bundles together with the libraries.
import { build } from "esbuild";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Check, expectThat, withCluster } from "./checks";
import { type Place, run } from "./command";

/** Bundles a program of the project as CommonJS and as an ES module, with no further settings. Returns both files. */
function bundle({ folder }: Place, name: string, external: string[] = []): Promise<string[]> {
  return Promise.all(
    (["cjs", "esm"] as const).map(async (format) => {
      const outfile = join(folder, "bundles", `${name}${external.length}.${format === "cjs" ? "cjs" : "mjs"}`);
      const entryPoints = [join(folder, `${name}.mjs`)];
      const options = { entryPoints, outfile, format, external };
      const { warnings } = await build({ ...options, bundle: true, platform: "node", logLevel: "silent" });
      expectThat(warnings.length === 0, `esbuild warns: ${warnings.map(({ text }) => text).join("; ")}`);
      return outfile;
    }),
  );
}

async function expectOutput(place: Place, args: string[], expected: string): Promise<void> {
  const printed = (await run(place, "node", args)).trim();
  expectThat(printed === expected, `${args[0]} printed ${printed}`);
}

export const bundledClient: Check = {
  what: "moldau/client in esbuild bundles, with and without installed packages",
  run: (place) =>
    withCluster(place, async (bootstrap) => {
      const empty = mkdtempSync(join(tmpdir(), "moldau-bundle-"));
      try {
        for (const file of await bundle(place, "bundled-client")) {
          await expectOutput(place, [file, bootstrap], "true,true,true,true");
          const alone = join(empty, `app${file.slice(-4)}`);
          cpSync(file, alone);
          const remedies = "true,true,npm install snappy,npm install lz4-napi";
          await expectOutput({ ...place, folder: empty }, [alone, bootstrap], remedies);
        }
      } finally {
        rmSync(empty, { recursive: true, force: true });
      }
    }),
};

export const bundledTestkit: Check = {
  what: "moldau/testkit and moldau/serdes in esbuild bundles",
  async run(place) {
    for (const file of await bundle(place, "bundled-testkit")) await expectOutput(place, [file], "tea 1 true");
  },
};

/** Installs a package into the project, so it comes after the checks that need the project without it. */
export const openTelemetry: Check = {
  what: "the application's own @opentelemetry/api, also in bundles",
  async run(place) {
    // A newer copy ignores the provider that this version registers, so the servers' copy would start no span.
    await run(place, "npm", ["install", "@opentelemetry/api@1.0.4"]);
    const bundles = [...(await bundle(place, "traced")), ...(await bundle(place, "traced", ["@opentelemetry/api"]))];
    for (const file of ["traced.mjs", ...bundles]) await expectOutput(place, [file], "process orders");
  },
};
