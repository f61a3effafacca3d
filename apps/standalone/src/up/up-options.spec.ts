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

it("starts the nodes of an earlier start, and reports options that name fewer", () => {
  const data = join(dataDir, "earlier");
  for (const name of ["broker-3", "controller-203"]) mkdirSync(join(data, name), { recursive: true });
  writeFileSync(join(data, "broker-3", "meta.properties"), "cluster.id=ours\n");
  expect(parseUpArguments(["--data", data])).toMatchObject({ brokers: 3, controllers: 3, split: false });
  expect(parseUpArguments(["--data", data, "--brokers", "1", "--controllers", "3"])).toMatchObject({
    brokers: 1,
    notes: [expect.stringContaining("has 3 brokers, but --brokers 1")],
  });
});
