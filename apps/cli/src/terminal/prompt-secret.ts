import { CliError } from "@moldau/admin-kit";

const CTRL_C = "\u0003";
const CTRL_D = "\u0004";
const BACKSPACE = ["\b", "\u007f"];

/** Asks for a password at the terminal, which shows nothing of it. */
export function promptSecret(
  question: string,
  { input, notes }: { input: NodeJS.ReadStream; notes: NodeJS.WritableStream },
): Promise<string> {
  return new Promise((resolve, reject) => {
    let typed = "";
    notes.write(question);
    input.setRawMode(true);
    input.setEncoding("utf8");
    input.resume();
    const end = (then: () => void): void => {
      input.off("data", onData);
      input.setRawMode(false);
      input.pause();
      notes.write("\n");
      then();
    };
    const onData = (chunk: string): void => {
      for (const character of chunk) {
        if (character === CTRL_C) return end(() => reject(new CliError("no password was given")));
        if (character === "\r" || character === "\n" || character === CTRL_D) return end(() => resolve(typed));
        typed = BACKSPACE.includes(character) ? [...typed].slice(0, -1).join("") : typed + character;
      }
    };
    input.on("data", onData);
  });
}
