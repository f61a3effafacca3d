import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { automaticProcessCount } from "@moldau/host";
import { parseUpArguments } from "./up-options";

const dataDir = mkdtempSync(join(tmpdir(), "moldau-auto-"));
afterAll(() => rmSync(dataDir, { recursive: true }));

it("--brokers auto starts every broker that has data, also with fewer cores than before", () => {
  const shapeOf = (brokers: string) => parseUpArguments(["--data", dataDir, "--brokers", brokers]);
  mkdirSync(join(dataDir, "broker-99"));
  expect(shapeOf("auto")?.brokers).toBe(Math.min(99, automaticProcessCount()));
  writeFileSync(join(dataDir, "broker-99", "meta.properties"), "cluster.id=ours\n");
  expect(shapeOf("auto")).toMatchObject({ brokers: 99, split: true, advertise: "self" });
  expect(shapeOf("2")?.brokers).toBe(2);
});
