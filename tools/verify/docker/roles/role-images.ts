// What the image of each role contains.
import { check, includesLong } from "../../../support/suites";
import type { Part } from "../part";

/** A declaration from each subject. The bundles keep their names, and the default image must have all of them. */
const DECLARATIONS = {
  controller: "function createControllerRole(",
  broker: "HostedPartition=class",
  coordinator: "OwnedShard=class",
  gateway: "function createGatewayRole(",
  segments: "PartitionLog=class",
  bucket: "function openRemoteStorage(",
  "SQL parser": "function parseStatement(",
  "SQL planner": "function planView(",
  Streams: "StreamTask=class",
  Connect: "function openWorker(",
};
type Subject = keyof typeof DECLARATIONS;

const EXPECTED: Record<string, Subject[]> = {
  controller: ["controller", "bucket"],
  broker: ["broker", "gateway", "segments", "bucket"],
  coordinator: ["coordinator"],
  gateway: ["gateway"],
};

/** Runs in the image. It loads each third-party module, since a role needs many of them only with certain settings. */
const INSPECT = `
  const files = fs.globSync("/opt/moldau/**/*", { withFileTypes: true }).filter((each) => each.isFile()).map((each) => path.join(each.parentPath, each.name));
  const code = files.filter((file) => /dist.[^/]+js$/.test(file)).map((file) => fs.readFileSync(file, "utf8")).join("").replaceAll("\\n", "");
  for (const file of files) if (/dist.node_modules.*index.js$/.test(file)) require(file);
  for (const name of ["snappy", "lz4-napi"]) require("/opt/moldau/node_modules/" + name);
  console.log(JSON.stringify({
    subjects: Object.entries(JSON.parse(process.argv[1])).filter(([, text]) => code.includes(text)).map(([name]) => name),
    bytes: files.reduce((sum, file) => sum + fs.statSync(file).size, 0),
  }));`;

export const roleImages: Part = (docker) => {
  if (!includesLong) return;
  for (const target of [undefined, ...Object.keys(EXPECTED)]) {
    check(`the ${target ?? "default"} image has only its own code, and loads its modules`, async () => {
      const { engine, images } = docker();
      const image = await images.build(target);
      const run = ["run", "--rm", "--read-only", "--network=none", "--entrypoint=/usr/local/bin/node", image];
      const printed = await engine.docker(...run, "-e", INSPECT, JSON.stringify(DECLARATIONS));
      const { subjects, bytes } = JSON.parse(printed) as { subjects: Subject[]; bytes: number };
      expect(subjects).toEqual(target === undefined ? Object.keys(DECLARATIONS) : EXPECTED[target]);
      const size = Number(await engine.docker("inspect", "--format={{.Size}}", image));
      return `${Math.round(size / 1e6)} MB, of which Moldau is ${(bytes / 1e6).toFixed(1)}`;
    });
  }
};
