import { spawnSync } from "node:child_process";
import { join } from "node:path";

const root = join(__dirname, "../../..");

/** Lines reported by the project's own lint rules, for code in a file where they apply. */
function linesNamed(code: string): Record<string, number[]> {
  const eslint = join(root, "node_modules/eslint/bin/eslint.js");
  const args = [eslint, "--format", "json", "--stdin", "--stdin-filename", "libs/drivers/net/src/kafka-server.ts"];
  args.push("--parser-options", "project:./libs/drivers/net/tsconfig.json");
  // In single-run mode, the parser would read the file on disk instead of the given code.
  const env = { ...process.env, TSESTREE_SINGLE_RUN: "false" };
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, input: code, encoding: "utf8", env });
  // The output may begin with messages of the module boundary rule, which builds its project graph in the first run.
  const begin = stdout.indexOf('[{"filePath"');
  if (begin < 0) throw new Error(`${stdout}\n${stderr}`);
  const [{ messages }] = JSON.parse(stdout.slice(begin)) as [{ messages: { ruleId: string; line: number }[] }];
  const linesOf = (rule: string) => messages.filter(({ ruleId }) => ruleId === rule).map(({ line }) => line);
  return {
    timers: linesOf("timers/timer-length"),
    push: linesOf("clarity/no-push-in-condition"),
    mixed: linesOf("clarity/mixed-condition"),
    tools: linesOf("layout/no-tools"),
    internals: linesOf("runtime/no-internals"),
    undeclared: linesOf("manifest/declared-imports"),
  };
}

it("report timers that may be too long, paths into tools, conditions that change a list or mix many cases, internals of Node, and undeclared imports", () => {
  const code = [
    `import { timerMs } from "@moldau/base";`,
    `import { setTimeout as sleep } from "node:timers/promises";`,
    `const PAUSE_MS = 60 * 1000, AGE_MS = 2 ** 40;`,
    `export const run = (ms: number, done = () => undefined) => [`,
    `  setTimeout(done, ms),`,
    `  setInterval(done, Math.max(ms, PAUSE_MS)),`,
    `  sleep(ms),`,
    `  AbortSignal.timeout(ms + 1),`,
    `  setTimeout(done, AGE_MS),`,
    `  [setTimeout(done), setTimeout(done, 5), setTimeout(done, PAUSE_MS), setInterval(done, Math.min(ms, 2 * PAUSE_MS))],`,
    `  [setTimeout(done, timerMs(ms)), sleep(timerMs(AGE_MS)), AbortSignal.timeout(PAUSE_MS)],`,
    `];`,
    `export const script = "../../tools/build/run.mjs";`,
    `export const add = (list?: number[]) => { if (!list?.push(1)) throw new Error(); };`,
    `export const addIf = (list: number[]) => { if (list.length < 9) list.push(1); };`,
    `export const handle = (socket: object) => Reflect.get(socket, "_handle");`,
    `export const tune = async () => (await import("node:v8")).setFlagsFromString("--no-opt");`,
    `export const mixes = (a: boolean, b: boolean, c: boolean, d: boolean) => a && !(b || (c && d));`,
    `export const plain = (a: boolean, b: boolean, c: boolean, d: boolean) => [a && b && c && d, a && (b || c)];`,
    `export const load = () => [import("@moldau/raft"), import("@moldau/timers")];`,
    `export type Parsers = [typeof import("yaml"), typeof import("koffi")];`,
  ];
  expect(linesNamed(code.join("\n"))).toEqual({
    timers: [5, 6, 7, 8, 9],
    tools: [13],
    push: [14],
    mixed: [18],
    internals: [16, 17],
    undeclared: [20, 21],
  });
}, 120_000);
