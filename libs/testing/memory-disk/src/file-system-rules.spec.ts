import { OPERATING_SYSTEMS, type OperatingSystem, readText, replaceFile } from "@moldau/disk";
import { MemoryDisk } from "./memory-disk";

async function diskOf(system: OperatingSystem): Promise<MemoryDisk> {
  const disk = new MemoryDisk({ system });
  await disk.makeDirectory("/d");
  await disk.syncDirectory("/");
  return disk;
}

const namesIn = async (disk: MemoryDisk, path: string) => (await disk.list(path)).map(({ name }) => name);

it.each<[OperatingSystem, string[]]>([
  ["linux", ["Orders", "orders", "\u00e9", "e\u0301", "a", "a."]],
  ["macos", ["Orders", "\u00e9", "a", "a."]],
  ["windows", ["Orders", "\u00e9", "a"]],
])("on %s, the distinct names are %j, also after a crash", async (system, expected) => {
  const disk = (await diskOf(system)).crash("process");
  for (const name of ["Orders", "orders", "\u00e9", "e\u0301", "a", "a."]) await disk.makeDirectory(`/d/${name}`);
  expect(await namesIn(disk, "/d")).toEqual(expected);
});

it.each(["con", "NUL.txt", "com1.a.b", "a:b", "a?", "a\\b"])("only Windows rejects the name %s", async (name) => {
  await expect((await diskOf("windows")).open(`/d/${name}`, { create: true })).rejects.toThrow("EINVAL");
  await expect((await diskOf("macos")).open(`/d/${name}`, { create: true })).resolves.toBeDefined();
});

it("Windows does not rename, replace or delete a file until it is closed", async () => {
  const disk = await diskOf("windows");
  await replaceFile(disk, "/d/other", "");
  const file = await disk.open("/d/f", { create: true });
  await expect(disk.rename("/d/f", "/d/g")).rejects.toThrow("EPERM");
  await expect(disk.rename("/d/other", "/d/F")).rejects.toThrow("EPERM");
  await expect(disk.rename("/d", "/e")).rejects.toThrow("EPERM");
  await expect(disk.unlink("/d/f")).rejects.toThrow("EPERM");
  await disk.close(file);
  await disk.rename("/d", "/e");
  await disk.unlink("/e/f");
  expect(await namesIn(disk, "/e")).toEqual(["other"]);
});

it("a directory sync does nothing on Windows", async () => {
  const disk = await diskOf("windows");
  expect(await namesIn(disk.crash("onlySynced"), "/")).toEqual([]);
});

it.each(OPERATING_SYSTEMS)("on %s, a replaced file survives a power cut", async (system) => {
  const disk = await diskOf(system);
  await replaceFile(disk, "/d/f", "old");
  await replaceFile(disk, "/d/f", "new");
  expect(await readText(disk.crash("onlySynced"), "/d/f")).toBe("new");
});
