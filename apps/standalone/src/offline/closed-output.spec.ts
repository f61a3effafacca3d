import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";

const moldau = join(__dirname, "../../../cli/bin/moldau.cjs");

it.each(["log dump --help", "import --help", "bucket --help"])(
  "moldau %s is silent if its reader has left",
  async (line) => {
    const child = spawn(process.execPath, [moldau, ...line.split(" ")], { stdio: ["ignore", "pipe", "pipe"] });
    child.stdout.destroy();
    const [errors] = await Promise.all([text(child.stderr), once(child, "exit")]);
    expect({ errors, status: child.exitCode }).toEqual({ errors: "", status: 0 });
  },
  30_000,
);
