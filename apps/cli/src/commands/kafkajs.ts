import { join, resolve } from "node:path";
import { type Command, Option } from "commander";
import { examples, type Session } from "@moldau/admin-kit";
import type { PackageManager } from "../kafkajs/override";

const FOLDER = "the root folder of the project";

export function kafkajsCommands(program: Command, session: Session): void {
  const parent = program
    .command("kafkajs")
    .description("replace kafkajs in a Node.js project, also for the libraries that depend on it")
    .addHelpText("after", examples([["moldau kafkajs install", "in the project's root folder"]]));
  parent
    .command("install")
    .description("write the package and an override into a project, run its package manager, and check the result")
    .argument("[folder]", FOLDER, ".")
    .addOption(new Option("--package-manager <name>", "default: the project's").choices(["npm", "pnpm", "yarn"]))
    .addHelpText("after", examples([["npx moldau kafkajs install", "also after each upgrade of moldau"]]))
    .action(async (folder: string, { packageManager }: { packageManager?: PackageManager }) => {
      const { install } = await import("../kafkajs/install.js");
      await install(resolve(folder), packageManager, (line) => session.terminal.notes.write(`${line}\n`));
      await check(session, folder);
    });
  parent
    .command("check")
    .description("list the installed copies of kafkajs; exit status 1 unless all are the replacement")
    .argument("[folder]", FOLDER, ".")
    .addHelpText("after", examples([["moldau kafkajs check", "in CI, after the installation"]]))
    .action((folder: string) => check(session, folder));
  parent
    .command("pack")
    .description("only write the package, and print its path")
    .argument("[folder]", "where to write it", ".")
    .addHelpText("after", examples([["moldau kafkajs pack vendor", "for a project that declares the override itself"]]))
    .action(async (folder: string) => {
      const { writeTarball } = await import("../kafkajs/tarball.js");
      const path = join(resolve(folder), writeTarball(folder));
      await session.print({ data: { path }, text: () => path });
    });
}

async function check(session: Session, folder: string): Promise<void> {
  const { findCopies } = await import("../kafkajs/installed-copies.js");
  const found = findCopies(folder);
  const lines = found.copies.map(({ path, version, moldau }) =>
    moldau === null
      ? `${path}: kafkajs ${version} is not replaced; run moldau kafkajs install, and remove other overrides of kafkajs`
      : `${path}: the replacement from Moldau ${moldau}`,
  );
  if (lines.length === 0) lines.push("no kafkajs is installed; run moldau kafkajs install");
  for (const name of found.dependentsOfVersion1) {
    lines.push(
      `warning: ${name} was written for kafkajs 1, so the keys that it sends move to other partitions, ` +
        "unless its producer has createPartitioner: Partitioners.LegacyPartitioner",
    );
  }
  if (found.copies.length === 0 || found.copies.some(({ moldau }) => moldau === null)) session.exitCode = 1;
  await session.print({ data: found, text: () => lines.join("\n") });
}
