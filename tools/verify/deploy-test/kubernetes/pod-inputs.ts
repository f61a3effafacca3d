// The variables and files that a kubelet gives a container.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Objects, Of, Volume } from "./objects";

export function environmentOf(
  { metadata, spec }: Of<"Pod">,
  address: string,
  objects: Objects,
): Record<string, string> {
  const fields = new Map([
    ["metadata.name", metadata.name],
    ["metadata.uid", metadata.uid],
    ["status.podIP", address],
    ...Object.entries(metadata.labels).map(([key, value]) => [`metadata.labels['${key}']`, value] as const),
  ]);
  return Object.fromEntries(
    (spec.containers[0].env ?? []).flatMap(({ name, value, valueFrom: { fieldRef, configMapKeyRef: source } = {} }) => {
      const text = source
        ? objects.named("ConfigMap", source.name)?.data[source.key]
        : (value?.replaceAll("$(POD_NAME)", metadata.name) ?? fields.get(fieldRef!.fieldPath) ?? "");
      // The chart's references to keys are optional, so a missing key sets no variable.
      return text === undefined ? [] : [[name, text]];
    }),
  );
}

/** Writes a Secret or ConfigMap as a kubelet does: files are links into `..data`, a link that changes in one step. */
export function projectVolume(
  folder: string,
  { name, secret, projected, configMap = projected?.sources.find((each) => each.configMap)?.configMap }: Volume,
  objects: Objects,
): void {
  if ((secret ?? configMap)?.optional) mkdirSync(folder, { recursive: true });
  const source = secret ? objects.named("Secret", secret.secretName) : objects.named("ConfigMap", configMap!.name);
  if (source === undefined) return assert(existsSync(folder), `nothing is there for the volume ${name}`);
  const version = `..${createHash("sha256").update(JSON.stringify(source)).digest("hex")}`;
  if (existsSync(join(folder, version))) return;
  mkdirSync(join(folder, version), { recursive: true });
  for (const { key, path } of secret?.items ?? Object.keys(source.data).map((each) => ({ key: each, path: each }))) {
    writeFileSync(join(folder, version, path), source.data[key]!, secret ? "base64" : "utf8");
    if (!existsSync(join(folder, path))) symlinkSync(join("..data", path), join(folder, path));
  }
  symlinkSync(version, join(folder, "..next"));
  renameSync(join(folder, "..next"), join(folder, "..data"));
}
