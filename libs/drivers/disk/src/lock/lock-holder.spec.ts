import { spawn } from "node:child_process";
import { type Holder, stateOf, nameOf, startByPs, startOf, thisProcess } from "./lock-holder";

const me: Holder = {
  pid: process.pid,
  startTicks: "5",
  host: "here",
  bootId: "boot",
  pidNamespace: "pid:[1]",
  inKernel: false,
};
const GONE = 2 ** 22 + 1;

it.each<[string, Partial<Holder>, string]>([
  ["a process that has ended", { pid: GONE }, "ended"],
  ["one of this machine under an earlier name", { pid: GONE, host: "before" }, "ended"],
  ["one of another container", { pid: GONE, pidNamespace: "pid:[2]" }, "unknown"],
  ["one from before the machine's last start, or of another machine", { pid: GONE, bootId: "other" }, "unknown"],
  ["one of an earlier release", { pid: GONE, bootId: "", pidNamespace: "" }, "ended"],
  ["one of an earlier release on another host", { pid: GONE, bootId: "", pidNamespace: "", host: "there" }, "unknown"],
  ["this pid, in a file that this process did not write", { startTicks: null }, "ended"],
  ["a pid that is another process now", { pid: process.ppid, startTicks: "1" }, "ended"],
  ["a running pid with an unknown start", { pid: process.ppid, startTicks: null }, "unknown"],
])("%s: %j", async (_, holder, life) => {
  expect(await stateOf({ ...me, ...holder }, me, () => Promise.resolve("locked"))).toBe(life);
});

it("treats a process from before the machine's last start as ended if no other machine can access the files", async () => {
  const before = { ...me, pid: process.ppid, bootId: "other" };
  expect(await stateOf(before, me, () => Promise.resolve("this machine"))).toBe("ended");
});

it("ignores a changed host name on a laptop, unless the directory is on a network share", async () => {
  const laptop = { ...me, bootId: "", pidNamespace: "" };
  const before = { ...laptop, pid: GONE, host: "at-home.local" };
  expect(await stateOf(before, laptop, () => Promise.resolve("this machine"))).toBe("ended");
  expect(await stateOf(before, laptop, () => Promise.resolve("locked"))).toBe("unknown");
});

it("recognizes a running process, and names it", async () => {
  const here = await thisProcess(false);
  const child = spawn("sleep", ["60"]);
  const holder = { ...here, pid: child.pid!, startTicks: await startOf(child.pid!) };
  expect(await stateOf(holder, here, () => Promise.resolve("locked"))).toBe("runs");
  expect(nameOf(holder, here)).toBe(`process ${child.pid}`);
  expect(nameOf({ ...holder, pidNamespace: "pid:[2]", host: "box" }, here)).toBe(
    `process ${child.pid} of host or container box`,
  );
  child.kill("SIGKILL");
});

it("gets a process's start from ps if there is no /proc", async () => {
  const start = await startByPs(process.pid);
  // A container may have no ps; then a pid proves nothing.
  if (start !== null) expect(Date.parse(`${start} UTC`)).toBeLessThanOrEqual(Date.now());
  expect(await startByPs(GONE)).toBeNull();
});
