import type { Command } from "commander";

/**
 * Parses the arguments of a command. Returns false if they asked for the help, which is printed then.
 * @throws the error that `refuse` creates from a one-line description of the problem
 */
export function parseCommand(command: Command, args: readonly string[], refuse: (message: string) => Error): boolean {
  command
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({ writeErr: () => undefined, outputError: () => undefined });
  try {
    command.parse([...args], { from: "user" });
    return true;
  } catch (error) {
    const { code, message } = error as { code?: string; message: string };
    if (code === "commander.helpDisplayed" || code === "commander.help") return false;
    const problem = message.replace(/^error: |\.$/g, "").replaceAll("\n", " ");
    const subcommand = command.commands.find((each) => each.name() === args[0]);
    const path = subcommand ? `${command.name()} ${subcommand.name()}` : command.name();
    throw refuse(`${problem}; see ${path} --help`);
  }
}
