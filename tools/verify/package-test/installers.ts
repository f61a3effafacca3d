// The ways to install the package into a project.
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Check, expectThat } from "./checks";
import { type Place, run } from "./command";

export function withNpm(source: string): Check {
  return { what: "npm install", run: async (place) => void (await run(place, "npm", ["install", source])) };
}

export function withPnpm(url: string): Check {
  return {
    what: "pnpm add, after the allowBuilds entry that it prints",
    async run(place) {
      const pnpm = await installTool(place, "pnpm");
      const rejection = await failureOf(run(place, pnpm, ["add", url]));
      const entry = /"moldau@\S+": true/.exec(rejection)?.[0];
      expectThat(entry !== undefined, `pnpm printed no entry: ${rejection}`);
      writeFileSync(join(place.folder, "pnpm-workspace.yaml"), `allowBuilds:\n  ${entry}\n`);
      await run(place, pnpm, ["add", url]);
    },
  };
}

export function withBun(url: string): Check {
  return {
    what: "bun add, and the remedy that moldau prints",
    async run(place) {
      const bun = await installTool(place, "bun");
      await run(place, bun, ["add", url]);
      const message = await failureOf(run(place, "npx", ["moldau", "--version"]));
      expectThat(message.includes("bun pm trust moldau"), `moldau printed no remedy: ${message}`);
      await run(place, bun, ["pm", "trust", "moldau"]);
      const leftOver = join(place.folder, "node_modules/moldau/node_modules/esbuild");
      expectThat(!existsSync(leftOver), "the build tools are still in the project");
    },
  };
}

/** For a new clone of the repository; see tools/build/toolchain/README.md. */
export const toolchain: Check = {
  what: "npm install omits the toolchain, and npm ci adds it",
  async run(place) {
    const planned = await run(place, "npm", ["install", "--dry-run", "--loglevel=notice", "--ignore-scripts"]);
    expectThat(/^add esbuild /m.test(planned) && !/^add (jest|nx|eslint) /m.test(planned), planned);
    await run(place, "npm", ["ci"]);
    await run(place, "node", ["node_modules/jest/bin/jest.js", "tools/build/workspace/architecture"]);
  },
};

/** Installs a package manager or a runtime next to the project, and returns the path of its command. */
export async function installTool(place: Place, name: string, version = "latest"): Promise<string> {
  const folder = `${place.folder}-${name}`;
  mkdirSync(folder);
  // Its install script puts the binary in place.
  writeFileSync(join(folder, "package.json"), JSON.stringify({ allowScripts: { [name]: true } }));
  await run({ ...place, folder }, "npm", ["install", `${name}@${version}`]);
  return join(folder, "node_modules/.bin", name);
}

export function failureOf(command: Promise<string>): Promise<string> {
  return command.then(
    (output) => `it succeeded: ${output}`,
    (error: Error) => error.message,
  );
}
