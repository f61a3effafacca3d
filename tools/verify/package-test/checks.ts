import { lstatSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Program, startLocalCluster } from "../../support/cluster";
import { bundled } from "../../build/package/contents";
import { type Place, run, start } from "./command";

export interface Check {
  readonly what: string;
  /** Returns what is worth knowing about a success. */
  run(place: Place): Promise<string | void>;
}

const PACKAGES_MAX = 30;
const SIZE_MB_MAX = 40;
/** Both are several times what is measured on a machine at rest. */
const START_RATIO_MAX = 80;
const COMMAND_RATIO_MAX = 15;

export function expectThat(holds: boolean, message: string): void {
  if (!holds) throw new Error(message);
}

export function bytesOf(path: string): number {
  const stat = lstatSync(path);
  return stat.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + bytesOf(join(path, name)), 0) : stat.size;
}

export const size: Check = {
  what: "size",
  run({ folder }) {
    const installed = join(folder, "node_modules");
    const lock = JSON.parse(readFileSync(join(installed, ".package-lock.json"), "utf8")) as {
      packages: Record<string, { hasInstallScript?: true }>;
    };
    const packages = Object.keys(lock.packages).length;
    const withScripts = Object.keys(lock.packages).filter((path) => lock.packages[path]!.hasInstallScript);
    expectThat(withScripts.length === 0, `pnpm would reject the install scripts of ${withScripts.join(", ")}`);
    const megabytes = bytesOf(installed) / 1e6;
    const said = `${packages} packages, ${megabytes.toFixed(1)} MB`;
    expectThat(packages <= PACKAGES_MAX && megabytes <= SIZE_MB_MAX, said);
    return Promise.resolve(said);
  },
};

export const lateModules: Check = {
  what: "third-party modules that are loaded late",
  async run(place) {
    const names = bundled.flatMap(({ modules }) => modules);
    const load = 'require("node:module").createRequire(process.cwd() + "/node_modules/moldau/dist/cli.cjs")';
    await run(place, "node", ["-"], `const load = ${load};\nfor (const name of ${JSON.stringify(names)}) load(name);`);
  },
};

/** A cluster that `npx moldau up` runs. */
interface Up {
  readonly bootstrap: string;
  readonly admin: string;
  readonly readyMs: number;
  serviceUrl(name: string): Promise<string>;
  stop(): Promise<void>;
}

export async function up(place: Place, ...options: string[]): Promise<Up> {
  const data = mkdtempSync(join(place.folder, "data-"));
  const { bootstrap, adminUrl, readyMs, program, serviceUrl } = await startLocalCluster({
    data,
    args: options,
    launch: (args) => new Program(start(place, "npx", ["moldau", ...args])),
  });
  return {
    bootstrap: bootstrap.join(),
    admin: adminUrl,
    readyMs,
    serviceUrl,
    async stop() {
      // npx does not pass a signal on through its shell.
      process.kill(Number(readFileSync(join(data, "run/up.pid"), "utf8")), "SIGTERM");
      expectThat((await program.ended) === 0, `moldau up: ${program.exit}\n${program.output}`);
    },
  };
}

export async function withCluster<T>(
  place: Place,
  use: (bootstrap: string, admin: string) => Promise<T>,
  ...options: string[]
): Promise<T> {
  const cluster = await up(place, ...options);
  try {
    return await use(cluster.bootstrap, cluster.admin);
  } finally {
    await cluster.stop();
  }
}

async function useCommands(place: Place, bootstrap: string): Promise<void> {
  const moldau = (args: string[], input?: string) =>
    run(place, "npx", ["moldau", ...args, "--bootstrap", bootstrap], input);
  await moldau(["topic", "create", "orders", "--partitions", "3"]);
  await moldau(["produce", "orders", "-K", ":"], "ada:tea\nbob:coffee\n");
  const lines = await moldau(["consume", "orders", "--offset", "beginning", "-e", "-f", "%k:%s\\n"]);
  expectThat(lines.trim().split("\n").sort().join() === "ada:tea,bob:coffee", `consume printed ${lines}`);
  const topics = await run(place, "npx", ["moldau", "kafka-topics", "--list", "--bootstrap-server", bootstrap]);
  expectThat(topics.includes("orders"), `kafka-topics printed ${topics}`);
}

export const commands: Check = {
  what: "npx moldau up, commands, and the console",
  run: (place) =>
    withCluster(place, async (bootstrap, admin) => {
      await useCommands(place, bootstrap);
      const failure = await run(place, "npx", ["moldau", "query", "DESCRIBE", "--bootstrap", bootstrap]).catch(String);
      expectThat(failure.includes("npm install @duckdb/node-api"), `without DuckDB, query printed ${failure}`);
      for (const path of ["", "main.js", "main.css", "api/topic?topic=orders"]) {
        const answer = await fetch(`${admin}/console/${path}`);
        expectThat(answer.ok, `/console/${path}: ${await answer.text()}`);
      }
    }),
};

export const processes: Check = {
  what: "npx moldau up with a process for each role",
  run: (place) => withCluster(place, (bootstrap) => useCommands(place, bootstrap), "--split"),
};

export const programs: Check = {
  what: "moldau/client from CommonJS and from an ES module",
  run: (place) =>
    withCluster(place, async (bootstrap) => {
      const lines = [
        await run(place, "node", ["client.cjs", bootstrap]),
        await run(place, "node", ["client.mjs", bootstrap]),
      ];
      expectThat(lines.join("") === "7 paid\n0 0 true\n", `they printed ${lines.join("")}`);
    }),
};

export const serdes: Check = {
  what: "moldau/serdes and topics that validate, in three formats",
  async run(place) {
    const lines = await run(place, "node", ["serdes.mjs"]);
    expectThat(lines === "tea 87\n".repeat(3), `it printed ${lines}`);
  },
};

export const sql: Check = {
  what: "the SQL server of moldau up, with a function that imports moldau/sql",
  async run(place) {
    await run(place, "node", ["sql-functions/twice.mjs"]);
    const cluster = await up(place, "--sql-functions", "sql-functions");
    try {
      const lines = await run(place, "node", ["sql.mjs", await cluster.serviceUrl("sql")]);
      expectThat(lines === '["tea",42]\n', `it printed ${lines}`);
    } finally {
      await cluster.stop();
    }
  },
};

export const connect: Check = {
  what: "the Connect worker of moldau up, with a source that imports moldau/connect",
  async run(place) {
    const lake = mkdtempSync(join(place.folder, "lake-"));
    const cluster = await up(place, "--connect-plugins", "connect-plugins", "--connect-allow", lake);
    try {
      const lines = await run(place, "node", ["connect.mjs", await cluster.serviceUrl("connect"), lake]);
      expectThat(lines === "1\n", `it printed ${lines}`);
    } finally {
      await cluster.stop();
    }
  },
};

/** Least of three: what else runs on the machine only adds to a time. */
async function least(measure: () => Promise<number>): Promise<number> {
  const times: number[] = [];
  while (times.length < 3) times.push(await measure());
  return Math.min(...times);
}

export const speed: Check = {
  what: "speed",
  async run(place) {
    const bareMs = await least(async () => {
      const began = performance.now();
      await run(place, "node", ["-e", "0"]);
      return performance.now() - began;
    });
    const readyMs = await least(async () => {
      const cluster = await up(place);
      await cluster.stop();
      return cluster.readyMs;
    });
    const cpuMs = (args: string[]) =>
      least(async () => {
        await run(place, "node", ["--require", "./cpu-time.cjs", ...args]);
        return Number(readFileSync(join(place.folder, "cpu-time"), "utf8"));
      });
    return withCluster(place, async (bootstrap) => {
      const bareCpuMs = await cpuMs(["-e", "0"]);
      const command = "node_modules/moldau/apps/cli/bin/moldau.cjs";
      const commandCpuMs = await cpuMs([command, "topic", "list", "--bootstrap", bootstrap]);
      const said =
        `ready after ${readyMs.toFixed()} ms (node alone: ${bareMs.toFixed()} ms), ` +
        `topic list takes ${commandCpuMs.toFixed()} ms of CPU (node alone: ${bareCpuMs.toFixed()} ms)`;
      expectThat(readyMs / bareMs <= START_RATIO_MAX && commandCpuMs / bareCpuMs <= COMMAND_RATIO_MAX, said);
      return said;
    });
  },
};

/** The test tools lie in the folder above the project, so that they do not count as installed with the package. */
export const tool = (path: string) => join("..", "node_modules", path);

export function tsc(place: Place, ...args: string[]): Promise<string> {
  const shared = ["--strict", "--target", "es2025", "--types", "node"];
  return run(place, "node", [tool("typescript/bin/tsc"), ...shared, ...args]);
}

const strictest = [
  "--exactOptionalPropertyTypes",
  "--noUncheckedIndexedAccess",
  "--noPropertyAccessFromIndexSignature",
  "--noImplicitOverride",
  "--noImplicitReturns",
  "--noUnusedLocals",
  "--noUnusedParameters",
  "--noUncheckedSideEffectImports",
  "--isolatedModules",
  "--erasableSyntaxOnly",
  ...["--skipLibCheck", "false", "--lib", "es2025"],
];

export const types: Check = {
  what: "tsc with its strictest options, CommonJS and ES modules",
  run: async (place) =>
    void (await tsc(place, ...strictest, "--noEmit", "--module", "nodenext", "typed.cts", "typed.mts")),
};

/** How TypeScript 5 finds modules for projects that say nothing about it. */
export const olderTypes: Check = {
  what: "tsc --strict --moduleResolution node10",
  run: async (place) => {
    const options = ["--noEmit", "--module", "commonjs", "--moduleResolution", "node10", "--ignoreDeprecations", "6.0"];
    await tsc(place, ...options, "typed.ts");
  },
};

export const jest: Check = {
  what: "tests with Jest, with real and with fake timers",
  async run(place) {
    const files = ["jest.test.cjs", "fake-timers.jest.test.cjs"];
    await run(place, "node", [tool("jest/bin/jest.js"), "--rootDir=.", "--runInBand", "--runTestsByPath", ...files]);
  },
};

export const vitest: Check = {
  what: "tests with Vitest, with real and with fake timers",
  async run(place) {
    await run(place, "node", [tool("vitest/vitest.mjs"), "run", "vitest.test.mjs", "fake-timers.vitest.test.mjs"]);
  },
};
