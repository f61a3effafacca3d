import { execFileSync } from "node:child_process";
import fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { spaceOf } from "./disk-space";

const onLinux = process.platform === "linux" ? it : it.skip;

onLinux("counts blocks as df does, not in the preferred transfer size", async () => {
  const real = await fs.statfs(tmpdir());
  // As on virtiofs: the preferred transfer size is 1 MiB, and blocks are smaller.
  const statfs = jest.spyOn(fs, "statfs").mockResolvedValue(Object.assign(real, { bsize: 1024 * 1024 }));
  try {
    const df = execFileSync("df", ["-P", "-k", tmpdir()], { encoding: "utf8" }).split("\n")[1]!.split(/\s+/);
    expect((await spaceOf(tmpdir())).totalBytes).toBe(Number(df[1]) * 1024);
  } finally {
    statfs.mockRestore();
  }
});
