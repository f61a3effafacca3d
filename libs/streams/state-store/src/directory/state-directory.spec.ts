import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { foldCase, isReservedOnWindows } from "@moldau/disk";
import { OPEN_FILES_MAX } from "../sqlite/open-files";
import { entriesOf, offsetOf, storePlan, temporaryDirectories } from "../testing/fixtures";
import { fileNameOf } from "./file-name";
import { openStateDirectory } from "./state-directory";
import { isComplete } from "./task-status";
import { writePolicyOf } from "./write-policy";

const newDirectory = temporaryDirectories();
const open = (path: string) => openStateDirectory({ path, applicationId: "app" });

it("keeps the process id and the tasks on disk across a restart", async () => {
  const path = newDirectory();
  const first = await open(path);
  await expect(open(path)).rejects.toMatchObject({ code: "IN_USE" });
  (await first.openTask("0_1", [storePlan("disk")])).commit(offsetOf("disk", 7));
  (await first.openTask("1_1", [storePlan("memory", { storage: "memory" })])).commit(offsetOf("memory", 9));
  expect([...(await first.tasks())]).toEqual([
    ["0_1", offsetOf("disk", 7)],
    ["1_1", offsetOf("memory", 9)],
  ]);
  await expect(first.removeTask("0_1")).rejects.toThrow("is open");
  await first.close();

  const second = await open(path);
  expect(second.processId).toBe(first.processId);
  expect([...(await second.tasks())]).toEqual([["0_1", offsetOf("disk", 7)]]);
  await second.removeTask("0_1");
  expect(readdirSync(second.path).sort()).toEqual([".lock", "process.json"]);
  await second.close();
});

it("rejects a store with another layout, and keeps its state", async () => {
  const directory = await open(newDirectory());
  const state = await directory.openTask("0_0", [storePlan("s", { layout: "window(size=10)" })]);
  state.store("s").put("k", Buffer.from("v"));
  state.commit(offsetOf("s", 1));
  await state.close();
  await expect(directory.openTask("0_0", [storePlan("s", { layout: "window(size=20)" })])).rejects.toMatchObject({
    code: "LAYOUT",
    message: expect.stringMatching(/"s" of task 0_0 was written as window\(size=10\).*window\(size=20\)/),
  });
  const again = await directory.openTask("0_0", [storePlan("new"), storePlan("s", { layout: "window(size=10)" })]);
  expect([entriesOf(again.store("s")), entriesOf(again.store("new"))]).toEqual([[["k", "v"]], []]);
  await directory.close();
});

it("rejects a later format, and a path that is a file", async () => {
  const path = newDirectory();
  await (await open(path)).close();
  writeFileSync(join(path, "app/process.json"), '{"version":3}');
  await expect(open(path)).rejects.toMatchObject({ code: "FORMAT" });
  await expect(open(join(path, "app/process.json"))).rejects.toMatchObject({ code: "IO" });
});

it("needs SQLite only for a store on disk, and names the remedy without it", async () => {
  const directory = await open(newDirectory());
  const load = jest.spyOn(process, "getBuiltinModule").mockReturnValue(undefined);
  try {
    (await directory.openTask("0_0", [storePlan("s", { storage: "memory" })])).commit(offsetOf("s", 1));
    await expect(directory.openTask("1_0", [storePlan("s")])).rejects.toThrow(/node:sqlite.*set storage to "memory"/);
  } finally {
    load.mockRestore();
    await directory.close();
  }
});

it("raises the format version only for a store on disk that no changelog can restore", async () => {
  const directory = await open(newDirectory());
  const metadata = () => JSON.parse(readFileSync(join(directory.path, "process.json"), "utf8"));
  await directory.openTask("0_0", [storePlan("a"), storePlan("b", { changelog: undefined, storage: "memory" })]);
  expect(metadata()).toEqual({ version: 1, processId: directory.processId });
  await directory.openTask("1_0", [storePlan("c", { changelog: undefined })]);
  expect(metadata()).toEqual({ version: 2, processId: directory.processId });
  await directory.close();
});

it("leaves a closed task as a private file without a journal", async () => {
  const directory = await open(newDirectory());
  const state = await directory.openTask("0_0", [storePlan("s", { changelog: undefined })]);
  for (const offset of [1, 2]) {
    state.store("s").put("k", Buffer.from("v"));
    state.commit(offsetOf("s", offset));
  }
  await directory.close();
  expect(readdirSync(directory.path).filter((name) => name.startsWith("0_0"))).toEqual(["0_0.sqlite", "0_0.task.json"]);
  if (process.platform !== "win32") expect(statSync(join(directory.path, "0_0.sqlite")).mode & 0o777).toBe(0o600);
});

it("gives ids distinct file names that every system accepts", () => {
  const ids = [
    "app",
    "App",
    "APP",
    "app.",
    "con",
    "nul.x",
    ".",
    "..",
    "",
    "a/b",
    "a:b",
    "é",
    "e\u0301",
    "x".repeat(300),
  ];
  const names = ids.map(fileNameOf);
  expect(new Set(names.map(foldCase)).size).toBe(ids.length);
  expect(names.filter((name) => isReservedOnWindows(name) || !/^[\w+-][\w.+-]{0,120}(?<!\.)$/.test(name))).toEqual([]);
  expect(fileNameOf("word-count.v2")).toBe("word-count.v2");
});

it("recognizes a boot by its time on systems without boot ids", () => {
  const status = { taskId: "0_0", openIn: 1_000_000, offsets: new Map() };
  expect([isComplete(status, 1_001_000), isComplete(status, 1_060_000), isComplete(status, "id")]).toEqual([
    true,
    false,
    false,
  ]);
});

it("keeps the state of more tasks than files can be open, whether or not it fits the heap", async () => {
  const path = newDirectory();
  const ids = Array.from({ length: OPEN_FILES_MAX + 4 }, (_, i) => `0_${i}`);
  const isLarge = (id: string): boolean => id.endsWith("5");
  const padding = "x".repeat(writePolicyOf(ids.length).mirrorBytesMax);
  for (const round of [0, 1]) {
    const directory = await open(path);
    // Without a changelog, each commit is written.
    const plans = [storePlan("s", { changelog: undefined })];
    const tasks = await Promise.all(ids.map((id) => directory.openTask(id, plans)));
    for (const [i, task] of tasks.entries()) {
      const [id, store] = [ids[i]!, task.store("s")];
      expect(entriesOf(store, { to: "large" })).toEqual(round === 0 ? [] : [["id", `${id}/0`]]);
      for (const key of ["id", "gone"]) store.put(key, Buffer.from(`${id}/${round}`));
      if (isLarge(id)) store.put("large", Buffer.from(padding));
      task.commit(new Map());
      store.delete("gone");
      task.commit(new Map());
    }
    for (const [i, task] of tasks.entries()) {
      expect(entriesOf(task.store("s"), { to: "large" })).toEqual([["id", `${ids[i]}/${round}`]]);
      expect(task.store("s").get("large")?.length).toBe(isLarge(ids[i]!) ? padding.length : undefined);
      if (round === 0) continue;
      task.clear("s");
      expect(entriesOf(task.store("s"))).toEqual([]);
    }
    await directory.close();
  }
});
