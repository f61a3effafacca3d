// The cases `registry` and `rest`. ../run.mjs starts this with the options that it has read, as JSON.
import { cases } from "./cases";
import { printResults, type Result } from "./results";
import { Stage } from "./stage";

interface Options {
  cases?: string;
  suite?: string[];
  brief: boolean;
  keep: boolean;
  "no-install": boolean;
}

async function main({ cases: wanted = "", suite = [], brief, keep, ...options }: Options): Promise<boolean> {
  const suites = new Map(
    suite.map((given) => {
      const [, name, command] = /^([\w-]+)=(.+)$/s.exec(given) ?? [];
      if (name === undefined) throw new Error(`--suite ${given} is not NAME=COMMAND`);
      return [name, command!];
    }),
  );
  const byCase = new Map<string, Result[]>();
  for (const each of cases) {
    if ((brief && !each.brief) || !wanted.split(",").some((start) => each.name.startsWith(start))) continue;
    console.error(`${each.name} …`);
    const stage = new Stage({ brief, keep, install: !options["no-install"], suites });
    try {
      byCase.set(each.name, await each.run(stage));
    } catch (error) {
      byCase.set(each.name, [{ name: "run", outcome: "failed", detail: String(error) }]);
    } finally {
      await stage.close();
    }
  }
  if (byCase.size === 0) throw new Error(`no case is chosen; there are\n${cases.map(({ name }) => name).join("\n")}`);
  printResults(byCase);
  return [...byCase.values()].flat().every(({ outcome }) => outcome !== "failed");
}

for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
main(JSON.parse(process.argv[2]!) as Options).then(
  (isGood) => process.exit(isGood ? 0 : 1),
  (error: Error) => {
    console.error(error.message);
    process.exit(2);
  },
);
