import { cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeDisk } from "@moldau/disk";
import { checkCopiedDisks, markOriginalDisks, type NodeDirectories } from "./copied-disks";

const root = mkdtempSync(join(tmpdir(), "moldau-copied-"));
afterAll(() => rmSync(root, { recursive: true }));

const nodeIn = (name: string): NodeDirectories => ({ disk: nodeDisk, role: "broker", directories: [join(root, name)] });
const outage = () => Promise.reject(new Error("connection refused"));

it("needs the bucket only for a copy", async () => {
  expect(await checkCopiedDisks(nodeIn("data"), outage)).toBe(false);
  mkdirSync(join(root, "data"));
  await markOriginalDisks(nodeIn("data"));
  renameSync(join(root, "data"), join(root, "moved"));
  expect(await checkCopiedDisks(nodeIn("moved"), outage)).toBe(false);

  cpSync(join(root, "moved"), join(root, "backup"), { recursive: true, preserveTimestamps: true });
  await expect(checkCopiedDisks(nodeIn("backup"), outage)).rejects.toThrow(/is a copy.*connection refused.*deleting/);
  expect(await checkCopiedDisks(nodeIn("backup"), () => Promise.resolve())).toBe(true);
  await markOriginalDisks(nodeIn("backup"));
  expect(await checkCopiedDisks(nodeIn("backup"), outage)).toBe(false);
});

it("notices a backup that overwrites the files in place", async () => {
  const file = join(root, "overwritten", ".moldau_original_broker");
  mkdirSync(join(root, "overwritten"));
  await markOriginalDisks(nodeIn("overwritten"));
  const backup = readFileSync(file);
  await markOriginalDisks(nodeIn("overwritten"));
  writeFileSync(file, backup);
  await expect(checkCopiedDisks(nodeIn("overwritten"), outage)).rejects.toThrow("is a copy");
});
