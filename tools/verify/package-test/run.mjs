// Starts run.ts and forwards signals to it.
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const script = join(dirname(fileURLToPath(import.meta.url)), "run.ts");
const run = spawn(
  process.execPath,
  ["--conditions=@moldau/source", "--import", "tsx", script, ...process.argv.slice(2)],
  { stdio: "inherit" },
);
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => run.kill("SIGTERM"));
run.on("exit", (code, signal) => process.exit(signal ? 1 : (code ?? 1)));
