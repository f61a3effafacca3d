import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readStatuses, serveStatus } from "./status-socket";

// Windows has no Unix sockets in its file system, and no image runs there.
(process.platform === "win32" ? describe.skip : describe)("the status socket", () => {
  const directory = mkdtempSync(join(tmpdir(), "status-"));
  const env = { MOLDAU_STATUS_DIR: directory };
  afterAll(() => rmSync(directory, { recursive: true }));

  test("reports a killed server, and then the current state of its successor", async () => {
    expect(await readStatuses(env)).toEqual([]);
    writeFileSync(join(directory, "moldau-node-1.sock"), "");
    expect(await readStatuses(env)).toEqual([{ addresses: {}, problems: [expect.stringMatching("does not respond")] }]);

    const warn = jest.fn();
    const status = { addresses: { bootstrap: "kafka:9092" }, problems: ["starting"] };
    await serveStatus(env, { name: "node-1", status: () => status, warn });
    expect(await readStatuses(env)).toEqual([{ pid: process.pid, ...status }]);
    status.problems = [];
    expect(await readStatuses(env)).toMatchObject([{ problems: [] }]);
    expect(warn).not.toHaveBeenCalled();
  });

  test("costs only a warning if it cannot be opened", async () => {
    const warn = jest.fn();
    const status = () => ({ addresses: {}, problems: [] });
    await serveStatus({ MOLDAU_STATUS_DIR: join(directory, "missing") }, { name: "node-1", status, warn });
    expect(warn).toHaveBeenCalledWith(expect.stringContaining("MOLDAU_STATUS_DIR"));
  });
});
