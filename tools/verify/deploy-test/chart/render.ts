import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { sh } from "../../chaos/cluster/machine";
import { root } from "../check";
import { type Manifest, Objects } from "../kubernetes/objects";

export const chart = join(root, "deploy/helm/moldau");
export const RELEASE = "moldau";
export const NAMESPACE = "kafka";
/** The oldest and the newest Kubernetes that the chart supports. */
export const supported = ["1.30", "1.37"] as const;

export const valuesOf = (name: string): string => join(__dirname, "cases", `${name}.yaml`);

/** The objects that the chart makes of a file in `cases`, with further options for helm. */
export async function render(name: string, ...options: string[]): Promise<Objects> {
  const cluster = ["--namespace", NAMESPACE, "--kube-version", supported[0], "--api-versions", "cert-manager.io/v1"];
  const text = await sh("helm", "template", RELEASE, chart, ...cluster, "--values", valuesOf(name), ...options);
  const manifests = parseAllDocuments(text).flatMap((document) => {
    if (document.errors.length > 0) throw document.errors[0]!;
    return (document.toJS() as Manifest | null) ?? [];
  });
  return new Objects(() => manifests);
}
