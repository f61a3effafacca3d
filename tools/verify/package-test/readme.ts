// The README's section "Use it in your project", pasted into a new project step by step. Only the ports differ.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Program } from "../../support/cluster";
import { type Check, expectThat } from "./checks";
import { type Place, run, start } from "./command";

/** What each step must print, by a part of its text. The programs that keep running are ended afterwards. */
const EXPECTED: Readonly<Record<string, RegExp>> = {
  "node faults.mjs": /^sent after 2 failures$/m,
  "node queue.mjs": /^sending to ada@example.com$/m,
  "node count.mjs": /^ada: 2$/m,
  "moldau sql": /ada\W+5/,
  "moldau trace": /broker append/,
};
const KEEP_RUNNING = /^node (queue|count)\.mjs/;

function blocksOf({ folder }: Place): { language: string; text: string }[] {
  const readme = readFileSync(join(folder, "node_modules/moldau/README.md"), "utf8");
  const [section] = /^## Use it in your project\n.*?^## /ms.exec(readme)!;
  return [...section.matchAll(/^```(\w+)\n(.*?)^```/gms)].map(([, language, text]) => ({
    language: language!,
    text: text!,
  }));
}

/** The file's name, and the command that runs it, are in the first line of a program. */
function commandsOf(place: Place, block: { language: string; text: string }, bootstrap: string): string[] {
  if (block.language === "sh") return block.text.trimEnd().split("\n");
  if (block.language === "console") return block.text.match(/(?<=^\$ ).*/gm)!;
  const [, name, command] = /^\/\/ Save as (\S+), and run: (.*)/.exec(block.text)!;
  writeFileSync(join(place.folder, name!), block.text.replaceAll("127.0.0.1:9092", bootstrap));
  return [command!];
}

async function variablesOfCluster(place: Place): Promise<Record<string, string>> {
  const status = JSON.parse(await run(place, "npx", ["moldau", "status", "--output", "json"])) as {
    bootstrap: string;
    admin: string;
    services: Record<string, string>;
  };
  return {
    MOLDAU_BOOTSTRAP: status.bootstrap,
    MOLDAU_ADMIN: new URL(status.admin).host,
    MOLDAU_SQL_SERVER: status.services["sql"]!,
  };
}

async function runStep(place: Place, line: string, variables: Record<string, string>): Promise<string | undefined> {
  const keepsRunning = KEEP_RUNNING.test(line);
  const program = new Program(start(place, "sh", ["-c", keepsRunning ? `exec ${line}` : line], variables));
  const expected = Object.keys(EXPECTED).find((part) => line.includes(part));
  if (expected !== undefined) await program.printed(EXPECTED[expected]!);
  if (keepsRunning) await program.stop("SIGINT");
  else expectThat((await program.ended) === 0, `${line}: ${program.exit}\n${program.output}`);
  return expected;
}

export const readme: Check = {
  what: "the README's examples",
  async run(place) {
    let variables: Record<string, string> = {};
    const seen = new Set<string | undefined>();
    try {
      for (const block of blocksOf(place)) {
        for (const line of commandsOf(place, block, variables["MOLDAU_BOOTSTRAP"] ?? "")) {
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
