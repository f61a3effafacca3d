import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { buildSync } from "esbuild";
import { simulateDelay } from "@moldau/e2e-support";
import { openStateDirectory } from "./directory/state-directory";
import { readStatus, writeStatus } from "./directory/task-status";
import { Connection } from "./sqlite/connection";
import { PAGE_BYTES } from "./sqlite/file-format";
import { loadSqlite } from "./sqlite/load-sqlite";
import { entriesOf, offsetOf, storePlan, temporaryDirectories } from "./testing/fixtures";

const newDirectory = temporaryDirectories();
const open = (path: string) => openStateDirectory({ path, applicationId: "app" });
const plans = [storePlan("a"), storePlan("b", { changelog: undefined })];

describe("a process that writes without pause", () => {
  const script = join(newDirectory(), "writer.cjs");
  const env = { ...process.env, NODE_PATH: join(__dirname, "../../../../node_modules") };
  beforeAll(() => {
    const entryPoints = [join(__dirname, "testing/endless-writer.ts")];
    buildSync({ entryPoints, outfile: script, bundle: true, platform: "node", conditions: ["@moldau/source"] });
  });

  /** Returns the offset of the commit that the stores hold. */
  async function expectOneCommit(path: string): Promise<number> {
    const directory = await open(path);
    const state = await directory.openTask("0_0", plans);
    const offset = state.offsets().get("a")?.get(0) ?? 0;
    const values = [...entriesOf(state.store("a")), ...entriesOf(state.store("b"))].map(([, value]) => value);
    expect([state.discarded, values.length, new Set(values)]).toEqual([undefined, 1400, new Set([String(offset)])]);
    await directory.close();
    return offset;
  }

  it("holds the lock, and leaves the state of one commit when it is killed", async () => {
    const path = newDirectory();
    let previous = 0;
    for (let round = 0; round < 3 * Number(process.env.MOLDAU_SEEDS ?? 1); round++) {
      const writer = spawn(process.execPath, [script, path], { env, stdio: ["ignore", "pipe", "inherit"] });
      const exited = once(writer, "exit");
      try {
        await once(writer.stdout, "data");
        const message = expect.stringContaining(`in use by process ${writer.pid}`);
        await expect(open(path)).rejects.toMatchObject({ code: "IN_USE", message });
        await simulateDelay(round % 7);
      } finally {
        writer.kill("SIGKILL");
      }
      await exited;
      const offset = await expectOneCommit(path);
      expect(offset).toBeGreaterThanOrEqual(previous + 3);
      previous = offset;
    }
  });

  async function crash(path: string): Promise<void> {
    const writer = spawn(process.execPath, [script, path, "crash"], { env, cwd: path, stdio: "inherit" });
    expect(await once(writer, "exit")).not.toEqual([0, null]);
  }

  async function writeFirstCommit(path: string): Promise<void> {
    const directory = await open(path);
    const state = await directory.openTask("0_0", plans);
    expect([state.discarded, state.offsets().size, entriesOf(state.store("a"))]).toEqual([undefined, 0, []]);
    for (let key = 0; key < 1400; key++) state.store(key < 700 ? "a" : "b").put(String(key % 700), Buffer.from("1"));
    state.commit(offsetOf("a", 1));
    await directory.close();
  }

  it("undoes a write that a crash has interrupted, also the first one, and also twice in a row", async () => {
    const path = newDirectory();
    await crash(path);
    await writeFirstCommit(path);
    await crash(path);
    await crash(path);
    expect(statSync(join(path, "app/0_0.sqlite")).size).toBeGreaterThan(2 ** 20);
    expect(await expectOneCommit(path)).toBe(1);
  });

  (process.platform === "linux" ? it : it.skip)("reports a file that cannot grow, and leaves one commit", async () => {
    const path = newDirectory();
    await writeFirstCommit(path);
    // The journal fits, so the write fails after it has changed the file.
    const blocks = (2 * statSync(join(path, "app/0_0.sqlite")).size) / 512;
    const limited = ["-c", `ulimit -f ${blocks}; exec "$@"`, "sh", process.execPath, script, path, "crash"];
    const writer = spawn("sh", limited, { env });
    let errors = "";
    writer.stderr.on("data", (text: Buffer) => (errors += text.toString()));
    expect(await once(writer, "close")).toEqual([1, null]);
    expect(errors).toContain("Check the free space");
    expect(await expectOneCommit(path)).toBe(1);
  });
});

describe("damage", () => {
  const original = newDirectory();
  const expected: [string, string][] = [];
  beforeAll(async () => {
    const directory = await open(original);
    const state = await directory.openTask("0_0", plans);
    for (let i = 1000; i < 1600; i++) {
      expected.push([`key ${i}`, "v".repeat(i % 200 === 0 ? 6000 : i % 30)]);
      state.store("b").put(`key ${i}`, Buffer.from(expected.at(-1)![1]));
      if (i % 100 === 99) state.commit(offsetOf("a", i));
    }
    await directory.close();
  });

  function copy(): { path: string; file: string; status: string } {
    const path = newDirectory();
    cpSync(original, path, { recursive: true });
    return { path, file: join(path, "app/0_0.sqlite"), status: join(path, "app/0_0.task.json") };
  }

  function execute(file: string, statement: string): void {
    const database = new (loadSqlite().DatabaseSync)(file);
    database.exec(statement);
    database.close();
  }

  type Files = ReturnType<typeof copy>;
  it.each<[string, (files: Files) => unknown, string]>([
    ["a truncated file", ({ file }) => truncateSync(file, 3 * PAGE_BYTES), "it is truncated"],
    ["an empty file", ({ file }) => truncateSync(file, 0), "it is truncated"],
    ["a foreign file", ({ file }) => writeFileSync(file, "text\n".repeat(9000)), "it is not a state file"],
    ["another program's database", ({ file }) => execute(file, "PRAGMA application_id = 1"), "it is not a state file"],
    ["a file with a foreign table", ({ file }) => execute(file, "CREATE TABLE other (a)"), "it is not a state file"],
    ["a changed value", ({ file }) => execute(file, "UPDATE store2 SET value = x'01' WHERE rowid = 7"), "checksum"],
    ["a missing file", ({ file }) => rmSync(file), "it is missing"],
    ["a damaged status file", ({ status }) => writeFileSync(status, "{"), "status file is missing or invalid"],
    [
      "a file that was open before a reboot",
      async ({ status }) => writeStatus(status, { ...(await readStatus(status))!, openIn: "an earlier boot" }),
      "the operating system stopped",
    ],
  ])("discards %s", async (_name, damage, reason) => {
    const files = copy();
    await damage(files);
    const directory = await open(files.path);
    const state = await directory.openTask("0_0", plans);
    expect(state.discarded).toContain(reason);
    expect([state.offsets().size, entriesOf(state.store("b"))]).toEqual([0, []]);
    await directory.close();
  });

  it("either discards a file with changed bytes or reads the state of a commit", async () => {
    const random = new SeededRandom(1);
    const { path, file, status } = copy();
    const [intact, intactStatus] = [readFileSync(file), readFileSync(status)];
    const directory = await open(path);
    let discarded = 0;
    for (let round = 0; round < 40 * Number(process.env.MOLDAU_SEEDS ?? 1); round++) {
      const bytes = Buffer.from(intact);
      // Headers are at the start of a page, and entries fill it from the end.
      const within = random.pick([
        random.below(12),
        random.below(120),
        PAGE_BYTES - 1 - random.below(300),
        random.below(PAGE_BYTES),
      ]);
      bytes[PAGE_BYTES * random.below(bytes.length / PAGE_BYTES) + within]! ^= 1 << random.below(8);
      writeFileSync(file, bytes);
      writeFileSync(status, intactStatus);
      const state = await directory.openTask("0_0", plans);
      if (state.discarded) discarded++;
      const count = (state.offsets().get("a")?.get(0) ?? 999) - 999;
      expect(entriesOf(state.store("b")).join()).toBe(expected.slice(0, count).join());
      for (let i = 1000; i < 1600; i += 9) state.store("b").put(`key ${i}`, Buffer.alloc(50));
      state.commit(offsetOf("a", 2000));
      await state.close();
    }
    expect(discarded).toBeGreaterThan(5);
    await directory.close();
  });

  it("checks a large file in a thread", async () => {
    const { path, file } = copy();
    const directory = await open(path);
    const reopened = async (change: () => void) => {
      change();
      const state = await directory.openTask("0_0", plans);
      await state.close();
      return state.discarded;
    };
    const state = await directory.openTask("0_0", plans);
    for (let i = 0; i < 10; i++) state.store("b").put(`large ${i}`, Buffer.alloc(2 ** 20));
    state.commit(offsetOf("a", 2000));
    await state.close();
    expect(await reopened(() => undefined)).toBeUndefined();
    // In the table, the row's checksum follows its key. In the index, its rowid 11 does, and only SQLite's check reads that entry.
    const inIndex = "key 1010\x0b";
    const damage = () =>
      writeFileSync(file, readFileSync(file, "latin1").replaceAll(inIndex, "key 101x\x0b"), "latin1");
    expect(await reopened(damage)).toContain("SQLite has found it inconsistent");
    await directory.close();
  });

  function failNextTransaction(errcode: number, message: string): void {
    const spy = jest.spyOn(Connection.prototype, "transact").mockImplementation(() => {
      spy.mockRestore();
      throw Object.assign(new Error(message), { code: "ERR_SQLITE_ERROR", errcode });
    });
  }

  it("discards a file that a write finds inconsistent, without blaming the disk", async () => {
    const directory = await open(copy().path);
    const state = await directory.openTask("0_0", plans);
    failNextTransaction(779, "malformed index");
    expect(() => state.commit(offsetOf("a", 2000))).toThrow(expect.objectContaining({ code: "DAMAGED" }));
    await state.close();
    const again = await directory.openTask("0_0", plans);
    expect(again.discarded).toMatch(/discarded: SQLite has found it inconsistent \(malformed index\)\.$/);
    expect(entriesOf(again.store("b"))).toEqual([]);
    await directory.close();
  });

  it("keeps a file through repeated errors of the operating system", async () => {
    const directory = await open(copy().path);
    for (let attempt = 0; attempt < 3; attempt++) {
      const state = await directory.openTask("0_0", plans);
      failNextTransaction(13, "database or disk is full");
      expect(() => state.commit(offsetOf("a", 2000))).toThrow("Check the free space");
      await state.close();
    }
    expect(entriesOf((await directory.openTask("0_0", plans)).store("b"))).toEqual(expected);
    await directory.close();
  });

  it.each<[string, (files: Files) => void]>([
    ["deleted", ({ path }) => rmSync(join(path, "app"), { recursive: true })],
    ["truncated", ({ file }) => truncateSync(file, PAGE_BYTES)],
    ["overwritten", ({ file }) => writeFileSync(file, readFileSync(file, "latin1").replaceAll("vvv", "www"), "latin1")],
  ])("reports state that is %s while its task is open, and then starts empty", async (_name, damage) => {
    const files = copy();
    const directory = await open(files.path);
    const state = await directory.openTask("0_0", plans);
    damage(files);
    const error = expect.objectContaining({ code: "DAMAGED" });
    expect(() => state.store("b").get("key 1010")).toThrow(error);
    expect(() => state.commit(offsetOf("a", 2000))).toThrow(error);
    await state.close();
    expect((await directory.openTask("0_0", plans)).offsets().size).toBe(0);
    await directory.close();
  });
});
