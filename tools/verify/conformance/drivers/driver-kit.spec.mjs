import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readRecords, runTask } from "../harness.mjs";

const kit = pathToFileURL(join(process.cwd(), "tools/verify/conformance/drivers/driver-kit.mjs"));
/** A client that needs far longer than `idleMs` for each of two records. */
const slowDriver = `
  import { Collected, drive } from "${kit}";
  await drive({ consume: async () => {
    const collected = new Collected();
    for (const offset of [1, 2]) setTimeout(() => collected.add({ headers: [], partition: 0, offset }), 300 * offset);
    return { why: await collected.done(), count: collected.count };
  } });`;
const clientOf = (driver) => ({
  command: (task) => [process.execPath, ["--input-type=module", "-e", driver, "-", JSON.stringify(task)]],
});
const slow = clientOf(slowDriver);

const dir = mkdtempSync(join(tmpdir(), "driver-kit-"));
afterAll(() => rmSync(dir, { recursive: true }));
const consume = (more) => runTask(slow, { op: "consume", out: join(dir, "out"), idleMs: 1, ...more }).finished;

test("a consumer that starts slowly is not idle", async () => {
  expect((await consume()).count).toBeGreaterThan(0);
});

test("a consumer is idle only after the expected records", async () => {
  expect(await consume({ expected: 2 })).toMatchObject({ why: "idle", count: 2 });
});

test("a member's log has the records that arrive while it closes", async () => {
  const driver = `
    import { MemberLog, drive } from "${kit}";
    await drive({ member: () => {
      const log = new MemberLog();
      log.closing();
      log.record(0, 7, "last");
    } });`;
  const out = join(dir, "member");
  await runTask(clientOf(driver), { op: "member", out }).finished;
  expect(readRecords(out)).toMatchObject([{ e: "closing" }, { e: "record", v: "last" }]);
});
