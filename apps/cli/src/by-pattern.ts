// Deletion of everything whose name matches a regular expression.
import { CliError, plural, type Session, splitLines, usageError } from "@moldau/admin-kit";
import type { Command } from "commander";

export interface PatternOptions {
  regex?: boolean;
  yes?: boolean;
  dryRun?: boolean;
}

export function addPatternOptions(command: Command): Command {
  return command
    .option("-r, --regex", "the arguments are regular expressions that must match whole names")
    .option("-y, --yes", "with --regex: do not ask for confirmation on a terminal")
    .option("--dry-run", "with --regex: only list the matches");
}

/** Returns the names to delete, or undefined if the command has already printed its result. */
export async function chooseNames(
  session: Session,
  { noun, args, options }: { noun: string; args: readonly string[]; options: PatternOptions },
  listAll: () => Promise<readonly string[]>,
): Promise<readonly string[] | undefined> {
  if (!options.regex) {
    if (options.dryRun) throw usageError("--dry-run lists the matches of --regex; add that option");
    return args;
  }
  const expressions = args.map(compile);
  const names = (await listAll()).filter((name) => expressions.some((expression) => expression.test(name)));
  if (names.length === 0 || options.dryRun) {
    const lines = names.map((name) => `would delete ${noun} ${name}`);
    // In a shell, test-* matches test-1.
    const hint = args.some((pattern) => /[\w-]\*/.test(pattern)) ? "; for any text, write .* instead of *" : "";
    const text = (): string => lines.join("\n") || `no ${noun} matches ${args.join(" or ")}${hint}`;
    await session.print({ data: names.map((name) => ({ name, deleted: false })), text });
    return undefined;
  }
  const question = `${names.join("\n")}\nDelete ${plural(names.length, noun)}? [y/N] `;
  if (options.yes || !session.terminal.input.isTerminal || (await confirms(session, question))) return names;
  throw new CliError("nothing was deleted");
}

function compile(pattern: string): RegExp {
  try {
    // Compiled alone first, because an unbalanced parenthesis could otherwise escape the anchors.
    return new RegExp(`^(?:${new RegExp(pattern).source})$`);
  } catch (error) {
    throw usageError(`${(error as Error).message}; for any text, write .* instead of *`);
  }
}

export async function confirms({ terminal }: Session, question: string): Promise<boolean> {
  await terminal.notes.write(question);
  for await (const line of splitLines(terminal.input.chunks(), Buffer.from("\n"))) {
    return /^y(es)?$/i.test(Buffer.from(line).toString().trim());
  }
  return false;
}
