import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { catalog, incident, incidentIdOf } from "@moldau/problems";

const root = join(__dirname, "../../..");

function filesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return ["node_modules", "dist", "testdata"].includes(entry.name) ? [] : filesIn(path);
    return path.endsWith(".ts") ? path : [];
  });
}

const connectSuites = ["incidents", "copy", "captures", "schemas"].map((name) => `tools/verify/connect/${name}`);
const otherSuites = ["problems", "sql/view-copies", "tenant-administration"].map((name) => `tools/verify/${name}`);
const files = ["libs", "apps", ...otherSuites, ...connectSuites]
  .flatMap(filesIn)
  .filter((path) => !path.startsWith("libs/cores/problems/") && !path.endsWith("problems/catalog.spec.ts"));
const read = (path: string) => readFileSync(join(root, path), "utf8");
const sources = files
  .filter((path) => !/\.spec\.ts$|\/testing\/|^tools\//.test(path))
  .map((path) => ({ path, text: read(path) }));
const ids = catalog().map(({ id }) => id);

it("each problem has its own id, and complete sentences", () => {
  expect(ids.filter((id, i) => ids.findIndex((other) => other.toLowerCase() === id.toLowerCase()) !== i)).toEqual([]);
  expect(
    catalog()
      .flatMap(({ cause, remedy }) => [cause, remedy])
      .filter((text) => !/^[A-Z`].*\.$/.test(text)),
  ).toEqual([]);
});

it("each problem has a scenario in which it appears, and its remedy ends it", () => {
  const covered = files
    .filter((path) => /\.spec\.ts$|^tools\//.test(path))
    .flatMap((path) => {
      const text = read(path);
      const rows = /^libs\/.*\/problem-scenarios\.spec\.ts$/.test(path) ? text.matchAll(/^ {2}"?([\w-]+)"?: /gm) : [];
      return [...rows, ...text.matchAll(/\bremedied\(\s*"([\w-]+)"/g)].map(([, id]) => id);
    });
  expect(ids.filter((id) => !covered.includes(id))).toEqual([]);
});

it("some code raises each problem", () => {
  const quoted = new Set(sources.flatMap(({ text }) => text.match(/(?<=")[\w-]+(?=")/g) ?? []));
  // The declarations of the Streams warnings name these.
  const indirect = ["lost-input", "lost-state", "late-records", "unmerged-input"];
  expect(ids.filter((id) => !quoted.has(id))).toEqual(indirect);
});

it("no code writes an incident or a finding of its own", () => {
  const handwritten =
    /\bkey: [`"][^\n]*,\s+(?:ifChanged: true,\s+)?message[^]{0,400}?\brepair\b|\bcheck: "\w+",\s+level: "(?:unhealthy|degraded|warning|error)"/;
  const paths = sources.filter(({ text }) => handwritten.test(text)).map(({ path }) => path);
  // The controller's core needs the one for an overflow, and the catalog takes its texts from there.
  expect(paths).toEqual(["libs/wire/extensions/src/workloads.ts"]);
});

it("a printed command of Kafka's tools has the bootstrap server, if the tool has no default for it", () => {
  const incomplete = /moldau kafka-(?:cluster|consumer-groups|log-dirs) (?!.*--bootstrap-server)(?:\w+ )?--(?!help).*/g;
  const texts = [...sources.map(({ text }) => text), ...catalog().map(({ remedy }) => remedy)];
  expect(texts.flatMap((text) => text.match(incomplete) ?? [])).toEqual([]);
});

it("the key of an incident begins with its id", () => {
  expect(incident("skipped-updates", { subject: "orders" }).key).toBe("skipped-updates:orders");
  expect(["mapping:orders:price", "lost_input", "custom:x", "toString"].map(incidentIdOf)).toEqual([
    "mapping",
    "lost_input",
    undefined,
    undefined,
  ]);
});
