import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";

const moldau = join(__dirname, "../../../cli/bin/moldau.cjs");
const help = execFileSync(process.execPath, [moldau, "--help"], { encoding: "utf8" });
// The client commands share one writer, so a few stand for all. Each of the others has its own way to print.
const others = /^Run a cluster:\n(.*?)\n\n/ms.exec(help)![1]!.match(/(?<=^ {2})[a-z][a-z-]+/gm)!;

it("finds the commands in the help", () => expect(others).toEqual(expect.arrayContaining(["up", "server", "log"])));

async function withoutReader(args: readonly string[]): Promise<object> {
  const child = spawn(process.execPath, [...args, "--help"], { stdio: ["ignore", "pipe", "pipe"] });
  child.stdout.destroy();
  const [errors] = await Promise.all([text(child.stderr), once(child, "exit")]);
  return { errors, status: child.exitCode };
}

it.each([...others, "log dump", "topic create", "kafka-topics"])(
  "moldau %s --help is silent if its reader has left",
  async (line) => expect(await withoutReader([moldau, ...line.split(" ")])).toEqual({ errors: "", status: 0 }),
);

it.each(["broker", "registry"])("the help of the %s program is silent too", async (app) => {
  const program = join(__dirname, `../../../${app}/dist/${app}.cjs`);
  expect(await withoutReader([program])).toEqual({ errors: "", status: 0 });
});
