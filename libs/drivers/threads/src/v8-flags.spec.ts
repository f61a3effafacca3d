import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { allocateYoung, setHeapGrowth } from "./v8-flags";

const mockFlags: string[] = [];
jest.mock("node:v8", () => ({ setFlagsFromString: (flag: string) => mockFlags.push(flag) }));

// The flags are set in a child process, because they would outlast this file. V8's tag for cached code is a hash of its flags.
// `heap-limit.spec.ts` of connect-tasks tests `clearHeapLimit`, whose flag is not part of the tag.
const PROGRAM = `
  const v8 = require("node:v8");
  const before = v8.cachedDataVersionTag();
  v8.setFlagsFromString(process.argv[1]);
  console.log(v8.cachedDataVersionTag() === before ? "unchanged" : "changed");`;

it.each([
  ["allocateYoung", allocateYoung],
  ["setHeapGrowth", () => setHeapGrowth(50)],
])("this version of V8 knows the flag of %s", async (_, set) => {
  set();
  const args = ["--eval", PROGRAM, "--", mockFlags.pop()!];
  expect(await promisify(execFile)(process.execPath, args)).toEqual({ stdout: "changed\n", stderr: "" });
});
