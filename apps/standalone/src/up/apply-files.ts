import { join } from "node:path";
import type { LocalCluster } from "@moldau/apply";
import { countText } from "@moldau/base";
import { UsageError } from "@moldau/host";
import { writeStandard } from "@moldau/telemetry";
import { initialTopics, VARIABLE } from "../initial-topics/variable";
import type { UpArguments } from "./up-options";

type Apply = (cluster: Omit<LocalCluster, "remedy">) => Promise<void>;

const warn = (text: string) => writeStandard(2, `warning: ${text}\n`);

/** Checks the files of `--apply` before the cluster starts. The returned function applies them, and creates the initial topics. */
export async function resourcesToApply(options: UpArguments): Promise<Apply | undefined> {
  const apply = await filesToApply(options);
  const topics = initialTopics(process.env, warn);
  if (topics.length === 0) return apply;
  return async (cluster) => {
    const { createMissingTopics } = await import("@moldau/apply");
    await createMissingTopics(topics, cluster.client, (text) => warn(`${VARIABLE}: ${text}`));
    await apply?.(cluster);
  };
}

async function filesToApply({ apply: paths, secretsDir, dataDir }: UpArguments): Promise<Apply | undefined> {
  if (paths.length === 0) return undefined;
  const { loadFiles } = await import("@moldau/apply");
  try {
    const apply = loadFiles(paths, { env: process.env, secretsDir: secretsDir ?? join(dataDir, "secrets"), warn });
    return async (cluster) => {
      const count = await apply({
        ...cluster,
        remedy: (service) => `start without --no-${service}, and with a free --${service}-port`,
      }).catch((error: Error) => {
        throw new UsageError(`${error.message}\nTo run moldau apply yourself, start the cluster without --apply.`);
      });
      writeStandard(2, `applied ${paths.join(", ")}: ${countText(count, "change")}\n`);
    };
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}
