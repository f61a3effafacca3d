// The cases `registry` and `rest`.
import { isBrief } from "../../../support/suites";
import { isWanted, options } from "../options";
import { cases } from "./cases";
import { printResults, type Result } from "./results";
import { Stage } from "./stage";

export function declareServices(): void {
  const suites = new Map(
    (options.suite ?? []).map((given) => {
      const [, name, command] = /^([\w-]+)=(.+)$/s.exec(given) ?? [];
      if (name === undefined) throw new Error(`--suite ${given} is not NAME=COMMAND`);
      return [name, command!];
    }),
  );
  const chosen = cases.filter(({ name, brief }) => (brief || !isBrief) && isWanted(name));
  const byCase = new Map<string, Result[]>();
  if (chosen.length > 0) afterAll(() => void (byCase.size > 0 && printResults(byCase)));
  for (const each of chosen) {
    test(each.name, async () => {
      const stage = new Stage({ brief: isBrief, keep: options.keep, install: !options["no-install"], suites });
      const results = await each.run(stage).finally(() => stage.close());
      byCase.set(each.name, results);
      expect(results.filter(({ outcome }) => outcome === "failed")).toEqual([]);
    });
  }
}
