import type { Manifest, Objects } from "../kubernetes/objects";

const WIDTH = 200;

/** A render as it is kept: a line for each field, in a fixed order. With `base`, only the lines that it adds or lacks. */
export function goldenOf(objects: Objects, base: Objects | undefined): string {
  const [own, usual] = [linesByObject(objects.list()), linesByObject(base?.list() ?? [])];
  const sections = [...new Set([...own.keys(), ...usual.keys()])].sort().map((name) => {
    const [now, before = []] = [own.get(name), usual.get(name)];
    if (now === undefined) return `no ${name}\n`;
    const changes = [
      ...before.filter((line) => !now.includes(line)).map((line) => `- ${line}\n`),
      ...now.filter((line) => !before.includes(line)).map((line) => `${base ? "+" : " "} ${line}\n`),
    ];
    return changes.length === 0 ? "" : `${name}\n${changes.join("")}`;
  });
  return sections.join("");
}

function linesByObject(manifests: readonly Manifest[]): Map<string, string[]> {
  return new Map(
    manifests.map(withoutHookDetails).map(({ kind, ...fields }) => {
      // The definitions are generated files of the chart.
      const hidden = { Secret: { data: "random" }, CustomResourceDefinition: { spec: "generated" } }[kind];
      const shown = { ...fields, ...hidden };
      return [`${kind} ${fields.metadata.name}`, linesOf(shown, "")];
    }),
  );
}

/** The input of a hook repeats the configuration files, and its name has a hash of them. */
function withoutHookDetails(manifest: Manifest): Manifest {
  if (manifest.kind !== "Job") return manifest;
  return JSON.parse(JSON.stringify(manifest), (key, value: unknown) => {
    if (typeof value !== "string") return value;
    return key === "name"
      ? value.replace(/-[0-9a-f]{6}$/, "")
      : value.replace(/"configurations":\[.*\],"controllers"/, '"controllers"');
  }) as Manifest;
}

function linesOf(value: unknown, path: string): string[] {
  if (typeof value === "string" && value.includes("\n"))
    return value
      .trim()
      .split("\n")
      .map((line) => `${path} | ${line}`);
  const line = `${path}: ${JSON.stringify(value)}`;
  if (typeof value !== "object" || value === null || line.length <= WIDTH) return [line];
  return Object.entries(value).flatMap(([key, each]) =>
    linesOf(each, Array.isArray(value) ? `${path}[]` : `${path}.${key}`),
  );
}
