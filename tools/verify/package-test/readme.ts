// The README's sections on the installation and on traces, pasted into a new project step by step. Only the ports differ.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Program } from "../../support/cluster";
import { type Check, expectThat } from "./checks";
import { type Place, run, start } from "./command";

/** What each step must print, by a part of its text. */
const EXPECTED: Readonly<Record<string, RegExp>> = {
  "moldau trace": /broker append/,
};
const SECTIONS = ["Use it in your project", "Trace a request end to end"];

function blocksOf({ folder }: Place): { language: string; text: string }[] {
  const readme = readFileSync(join(folder, "node_modules/moldau/README.md"), "utf8");
  const sections = SECTIONS.map((title) => new RegExp(`^## ${title}\n.*?^## `, "ms").exec(readme)![0]).join("\n");
  return [...sections.matchAll(/^```(\w+)\n(.*?)^```/gms)].map(([, language, text]) => ({
    language: language!,
    text: text!,
  }));
}

function commandsOf({ language, text }: { language: string; text: string }): string[] {
  return language === "console" ? text.match(/(?<=^\$ ).*/gm)! : text.trimEnd().split("\n");
}

async function variablesOfCluster(place: Place): Promise<Record<string, string>> {
  const status = JSON.parse(await run(place, "npx", ["moldau", "status", "--output", "json"])) as {
    bootstrap: string;
    admin: string;
  };
  return {
    MOLDAU_BOOTSTRAP: status.bootstrap,
    MOLDAU_ADMIN: new URL(status.admin).host,
  };
}

async function runStep(place: Place, line: string, variables: Record<string, string>): Promise<string | undefined> {
  const program = new Program(start(place, "sh", ["-c", line], variables));
  const expected = Object.keys(EXPECTED).find((part) => line.includes(part));
  if (expected !== undefined) await program.printed(EXPECTED[expected]!);
  expectThat((await program.ended) === 0, `${line}: ${program.exit}\n${program.output}`);
  return expected;
}

export const readme: Check = {
  what: "the README's examples",
  async run(place) {
    let variables: Record<string, string> = {};
    const seen = new Set<string | undefined>();
    try {
      for (const block of blocksOf(place)) {
        for (const line of commandsOf(block)) {
          // The project has the package already, from a tarball.
          if (line.includes("git+file:")) continue;
          const isUp = line.startsWith("npx moldau up");
          seen.add(await runStep(place, isUp ? line.replace(" up", " up --port 0 --admin-port 0") : line, variables));
          if (isUp) variables = await variablesOfCluster(place);
        }
      }
    } finally {
      await run(place, "npx", ["moldau", "down"]);
    }
    const absent = Object.keys(EXPECTED).filter((part) => !seen.has(part));
    expectThat(absent.length === 0, `the README no longer has ${absent.join(", ")}`);
  },
};
