// Release 0.7 wrote both files in testdata, with the commits of lmdb-commits.ts and the stores below. It closed the first, and was
// killed in the second after the first transaction of the last commit's journal.
import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { SeededRandom } from "@moldau/base";
import { openStateDirectory } from "../directory/state-directory";
import { currentBoot, writeStatus } from "../directory/task-status";
import { Connection } from "../sqlite/connection";
import { entriesOf, offsetOf, storePlan, temporaryDirectories } from "../testing/fixtures";
import { lmdbCommits } from "../testing/lmdb-commits";

const newDirectory = temporaryDirectories();
const plans = [storePlan("logged"), storePlan("empty"), storePlan("unlogged", { changelog: undefined })];

function storeAfter(name: string, commits: number) {
  const changes = lmdbCommits().slice(0, commits).flat();
  const last = new Map(changes.filter(([store]) => store === name).map(([, key, value]) => [key, value]));
  return [...last].filter(([, value]) => value !== null).sort(([a], [b]) => (a < b ? -1 : 1));
}

const whole = {
  discarded: undefined,
  offsets: offsetOf("logged", 4),
  stores: plans.map(({ name }) => storeAfter(name, 4)),
};
const empty = { offsets: new Map(), stores: [[], [], []] };

function stored(name = "closed", { openIn, path = newDirectory() }: { openIn?: string | number; path?: string } = {}) {
  const stem = join(path, "app/0_0");
  mkdirSync(join(path, "app"), { recursive: true });
  writeFileSync(`${stem}.mdb`, gunzipSync(readFileSync(join(__dirname, `testdata/${name}.mdb.gz`))));
  writeFileSync(`${stem}.mdb-lock`, "");
  writeStatus(`${stem}.task.json`, { taskId: "0_0", openIn, offsets: offsetOf("logged", 3) }, { create: true });
  return { path, stem };
}

async function read(path: string) {
  const directory = await openStateDirectory({ path, applicationId: "app" });
  try {
    const state = await directory.openTask("0_0", plans);
    const stores = plans.map(({ name }) => entriesOf(state.store(name)));
    return { discarded: state.discarded, offsets: state.offsets(), stores };
  } finally {
    await directory.close();
  }
}

const filesIn = (path: string) => readdirSync(join(path, "app")).filter((name) => name.startsWith("0_0"));

it.each(["closed", "killed-in-journal"])("converts the file %s once, with every entry", async (name) => {
  const { path } = stored(name, name === "closed" ? {} : { openIn: await currentBoot() });
  expect(await read(path)).toEqual(whole);
  expect(filesIn(path)).toEqual(["0_0.sqlite", "0_0.task.json"]);
  expect(await read(path)).toEqual(whole);
});

it("converts again after a crash has left a part of the copy", async () => {
  const { path, stem } = stored();
  await read(path);
  truncateSync(`${stem}.sqlite`, 20_000);
  stored("closed", { path });
  rmSync(`${stem}.mdb-lock`);
  expect(await read(path)).toEqual(whole);
});

it("keeps the file if the disk is full", async () => {
  const { path } = stored();
  const spy = jest.spyOn(Connection.prototype, "transact").mockImplementation(() => {
    throw Object.assign(new Error("database or disk is full"), { errcode: 13 });
  });
  await expect(read(path)).rejects.toThrow("Check the free space");
  spy.mockRestore();
  expect(filesIn(path)).toEqual(["0_0.mdb", "0_0.mdb-lock", "0_0.task.json"]);
  expect(await read(path)).toEqual(whole);
});

it("drops converted state if a rollback has opened the task since, even without a write", async () => {
  const { path, stem } = stored();
  await read(path);
  writeFileSync(`${stem}.mdb-lock`, "");
  writeStatus(`${stem}.task.json`, { taskId: "0_0", offsets: new Map() });
  expect(await read(path)).toEqual({ discarded: undefined, ...empty });
});

it("discards a file that is truncated, or that was open before a reboot", async () => {
  const { path, stem } = stored();
  truncateSync(`${stem}.mdb`, 5 * 4096);
  expect(await read(path)).toEqual({ discarded: expect.stringContaining("it is truncated"), ...empty });
  stored("closed", { path, openIn: "an earlier boot" });
  expect(await read(path)).toEqual({ discarded: expect.stringContaining("the operating system stopped"), ...empty });
  expect(filesIn(path)).toEqual(["0_0.task.json"]);
});

it("either discards a file with changed bytes or converts all of it", async () => {
  const random = new SeededRandom(1);
  const path = newDirectory();
  let discarded = 0;
  for (let round = 0; round < 30 * Number(process.env.MOLDAU_SEEDS ?? 1); round++) {
    const file = `${stored("closed", { path }).stem}.mdb`;
    const bytes = readFileSync(file);
    // Headers are at the start of a page, and entries fill it from the end.
    const within = random.pick([random.below(32), random.below(170), 4095 - random.below(100)]);
    bytes[4096 * random.below(bytes.length / 4096) + within]! ^= 1 << random.below(8);
    writeFileSync(file, bytes);
    const found = await read(path);
    if (found.discarded) discarded++;
    expect(found).toMatchObject(found.discarded ? empty : whole);
  }
  expect(discarded).toBeGreaterThan(2);
});
