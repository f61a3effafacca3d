import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { WatchedFiles } from "./watched-files";

it("checks again and again in a directory that never comes to rest", async () => {
  const directory = mkdtempSync(join(tmpdir(), "moldau-watched-"));
  const writing = setInterval(() => appendFileSync(join(directory, "log"), "a line\n"), 10);
  let checks = 0;
  let files: WatchedFiles | undefined;
  try {
    await new Promise<void>((resolve) => {
      files = new WatchedFiles([join(directory, "keystore.pem")], () => void (++checks === 2 && resolve()));
    });
    expect(checks).toBe(2);
  } finally {
    clearInterval(writing);
    files?.close();
    rmSync(directory, { recursive: true });
  }
}, 20_000);
