import { Command } from "commander";
import { Rejection } from "../decide/given";
import { isBuiltIn, javaPluginProblem } from "../decide/plugins";

/** Start scripts install their connectors with this command. It downloads nothing. @throws Rejection for a Java plug-in */
export function confluentHub(args: readonly string[]): void {
  const program = new Command("confluent-hub").description("Checks that Moldau has a Connect plug-in built in.");
  program
    .command("install")
    .argument("<component...>", "OWNER/NAME:VERSION, or the path of an archive")
    .option("--no-prompt", "has no effect")
    .option("--verbose", "has no effect")
    .option("--dry-run", "has no effect")
    .option("--component-dir <dir>", "has no effect")
    .option("--worker-configs <files>", "has no effect")
    .action((components: string[]) => {
      const missing = components.filter((name) => !isBuiltIn(name));
      if (missing.length > 0) throw new Rejection(javaPluginProblem(missing));
      for (const name of components) console.log(`${name} is built in, so nothing was installed.`);
    });
  program.parse(args, { from: "user" });
}
