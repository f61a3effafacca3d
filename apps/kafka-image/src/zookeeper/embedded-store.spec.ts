import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EMPTY_RECORD } from "../decide/cluster-record";
import { EmbeddedStore } from "./embedded-store";

const folder = mkdtempSync(join(tmpdir(), "moldau-embedded-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("of two writers that have read the same version, one succeeds", async () => {
  const store = new EmbeddedStore(folder);
  const [first, second] = [await store.read(), await store.read()];
  expect(await first.replace({ ...EMPTY_RECORD, clusterId: "first" })).toBe(true);
  expect(await second.replace({ ...EMPTY_RECORD, clusterId: "second" })).toBe(false);
  expect((await store.read()).record.clusterId).toBe("first");
});
