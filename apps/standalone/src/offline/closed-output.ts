/** These commands can exit when their output is closed: they only print, or print after their work is done. */
const PRINTING_COMMANDS = ["log", "kafka-dump-log"];
/** Servers have their own writer, which must be the only user of standard output. */
const SERVER_COMMANDS = ["up", "server"];

/** A reader that leaves early, as `| head` does, ends the output silently. A command that changes files finishes its work. */
export function tolerateClosedOutput(command: string): void {
  if (SERVER_COMMANDS.includes(command)) return;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    if (PRINTING_COMMANDS.includes(command)) process.exit();
  });
}
