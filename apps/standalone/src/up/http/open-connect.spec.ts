import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkConnectFlags } from "./open-connect";

const folder = mkdtempSync(join(tmpdir(), "moldau-connect-config-"));
afterAll(() => rmSync(folder, { recursive: true }));

function check(text: string): Promise<string[]> {
  const configFile = join(folder, "connect.properties");
  writeFileSync(configFile, text);
  return checkConnectFlags({ configFile });
}

it.each(["session.timeout.ms=soon", "exactly.once.source.support=true", "producer.acks=0", "task.memory.max.md=64"])(
  "rejects %s before the start",
  async (line) => {
    await expect(check(line)).rejects.toThrow(
      new RegExp(`^--connect-config .*connect\\.properties: .*${line.split("=")[0]}`),
    );
  },
);

it("reports keys without an effect", async () => {
  expect(await check("\uFEFFtask.memory.mb=64\r\nrest.port=1\r\n")).toEqual([
    expect.stringContaining("task.memory.mb has no effect here"),
    expect.stringContaining("rest.port has no effect in moldau up"),
  ]);
});
