import { testClusterCommand } from "./command";
import { UsageError } from "./usage-error";

// A reader that leaves early, as `| head` does, ends the output silently.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code !== "EPIPE") throw error;
});
process.stderr.on("error", () => undefined);

void testClusterCommand(process.argv.slice(3))
  .catch((error: Error) => {
    process.stderr.write(`moldau: ${error.message}\n${process.env["MOLDAU_DEBUG"] ? `${error.stack}\n` : ""}`);
    return error instanceof UsageError ? 2 : 1;
  })
  // The open input, or a wait whose caller has left, would keep the process alive.
  .then((status) => process.stdout.write("", () => process.exit(status)));
