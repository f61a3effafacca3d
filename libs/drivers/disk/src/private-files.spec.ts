import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeDisk } from "./node-disk";
import { logFileModeIn, makePrivate } from "./private-files";
import { replaceFile } from "./small-files";

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "moldau-private-"))));
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const modeOf = (name: string) => (statSync(join(folder, name)).mode & 0o7777).toString(8);

function directory(name: string, mode: number): string {
  mkdirSync(join(folder, name));
  chmodSync(join(folder, name), mode);
  return join(folder, name);
}

(process.platform === "win32" ? describe.skip : describe)("with POSIX modes", () => {
  it("a disk creates private files and directories", async () => {
    await nodeDisk.makeDirectory(join(folder, "a/b"));
    await replaceFile(nodeDisk, join(folder, "a/b/c"), "text");
    expect(["a", "a/b", "a/b/c"].map(modeOf)).toEqual(["700", "700", "600"]);
  });

  it.each([
    ["of an earlier release is closed", "755", "700"],
    ["that was opened to a group stays so", "750", "750"],
    ["of a pod's group stays open to that group", "2775", "2770"],
    ["of all users stays open", "1777", "1777"],
  ])("a locked directory %s", async (_, before, after) => {
    await (await nodeDisk.lock(directory("data", parseInt(before, 8)))).release();
    expect(modeOf("data")).toBe(after);
  });

  it.each([
    ["777", "700", "600"],
    ["2777", "770", "660"],
  ])("in a volume of another user with the mode %s, the entries are closed", (mode, ofDirectory, ofFile) => {
    directory("volume", 0o777);
    directory("volume/orders-0", 0o775);
    writeFileSync(join(folder, "volume/checkpoint"), "");
    chmodSync(join(folder, "volume/checkpoint"), 0o664);
    symlinkSync(directory("elsewhere", 0o755), join(folder, "volume/link"));
    chmodSync(join(folder, "volume"), parseInt(mode, 8));
    // Only root can give a directory away, so the volume's owner is altered in the result of the call.
    const stats = statSync(join(folder, "volume"));
    jest
      .spyOn(jest.requireActual("node:fs"), "statSync")
      .mockReturnValueOnce(Object.assign(stats, { uid: stats.uid + 1 }));
    makePrivate(join(folder, "volume"));
    const names = ["volume", "volume/orders-0", "volume/checkpoint", "elsewhere"];
    expect(names.map(modeOf)).toEqual([mode, ofDirectory, ofFile, "755"]);
  });

  it("a group reads new log files only in a directory with the setgid bit", () => {
    expect([directory("own", 0o755), directory("shared", 0o2750)].map(logFileModeIn)).toEqual([0o600, 0o640]);
  });
});
