import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { planTopology } from "@moldau/host";
import { scatteredLogs } from "./scattered-logs";
import { parseUpArguments } from "./up-options";

const folder = mkdtempSync(join(tmpdir(), "moldau-comma-"));
const dataDir = join(folder, "Weber, Ada");
afterAll(() => rmSync(folder, { recursive: true }));

function format(directory: string, clusterId: string): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "meta.properties"), `cluster.id=${clusterId}\n`);
}

it("all directories of a new cluster are inside a data directory with a comma", () => {
  const plans = planTopology(parseUpArguments(["--data", dataDir])!);
  const directories = plans.map(({ config }) => loadConfig({ overrides: config }).list("metadata.log.dir"));
  expect(directories).toEqual([[join(dataDir, "controller-201")], [join(dataDir, "broker-1")]]);
  expect(scatteredLogs({ dataDir })).toEqual([]);
});

it("a cluster of an earlier release keeps the directories that its logs are in", () => {
  format(join(dataDir, "controller-201"), "ours");
  format(join(folder, "Weber"), "another");
  expect(scatteredLogs({ dataDir })).toEqual([]);
  format(join(folder, "Weber"), "ours");
  expect(scatteredLogs({ dataDir })).toEqual([["log.dirs", join(dataDir, "broker-1")]]);
});
