import { type Terminal, usageError } from "@moldau/admin-kit";

/**
 * Reads a password: from a file's first line (`-` is standard input), else asks for it without showing it, or takes the first line of
 * standard input if that is no terminal. It is never an argument, which other users of the machine could see.
 */
export async function readPassword(
  terminal: Terminal,
  { user, file, isNew }: { user: string; file: string | undefined; isNew: boolean },
): Promise<string> {
  const fromInput = file === "-" || (file === undefined && !terminal.input.isTerminal);
  if (!fromInput && file === undefined) {
    const password = await terminal.promptSecret(`password of ${user}: `);
    if (isNew && password !== "" && (await terminal.promptSecret("again: ")) !== password) {
      throw usageError("the passwords do not match; nothing was changed");
    }
    return checked(password);
  }
  const text = fromInput ? await firstLine(terminal) : await terminal.readFile(file!);
  return checked(text.split(/\r?\n/, 1)[0]!);
}

function checked(password: string): string {
  if (password !== "") return password;
  throw usageError("the password is empty; type it, or give it with --password-file or on standard input");
}

async function firstLine({ input }: Terminal): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of input.chunks()) {
    chunks.push(chunk);
    if (chunk.includes(0x0a)) break;
  }
  return Buffer.concat(chunks).toString();
}
