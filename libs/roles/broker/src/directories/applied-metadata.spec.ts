import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { nodeDisk } from "@moldau/disk";
import type { LogStore } from "@moldau/segment-store";
import { AppliedMetadata } from "./applied-metadata";

async function openWith(positions: readonly object[]): Promise<AppliedMetadata> {
  const paths = positions.map(() => mkdtempSync(join(tmpdir(), "moldau-applied-")));
  for (const [at, path] of paths.entries())
    writeFileSync(join(path, ".moldau_applied_metadata"), JSON.stringify(positions[at]));
  const context = { disk: nodeDisk, config: loadConfig() } as unknown as Parameters<typeof AppliedMetadata.open>[0];
  const store = { directories: () => paths.map((path) => ({ path })) } as unknown as LogStore;
  return AppliedMetadata.open(context, store).finally(() => {
    for (const path of paths) rmSync(path, { recursive: true });
  });
}

it("reports the history of its directories, of which one may be from an earlier release", async () => {
  const applied = await openWith([{ offset: 3 }, { offset: 9, historyId: "a" }]);
  expect(applied.describe().appliedMetadata).toEqual({ offset: 9, historyId: "a" });
});

it("rejects directories of two histories", async () => {
  const opening = openWith([
    { offset: 3, historyId: "a" },
    { offset: 9, historyId: "b" },
  ]);
  await expect(opening).rejects.toThrow(/history a .* history b\. Both are kept/);
});
