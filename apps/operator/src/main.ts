import { writeStandard } from "@moldau/telemetry";
import type { OperatorSettings, UpgradeSettings } from "./core/release";
import { awaitRollout } from "./hooks/await-rollout";
import { prepareUpgrade } from "./hooks/prepare-upgrade";
import { runOperator } from "./operator";

const usage = `Usage: operator run | prepare-upgrade | await-rollout

The Helm chart starts these commands, and describes the release in the variable RELEASE.

Example:
  helm upgrade moldau deploy/helm/moldau --reuse-values --set operator.enabled=true`;

let lastLine = "";
function say(line: string): void {
  if (line === lastLine) return;
  lastLine = line;
  writeStandard(1, `${line}\n`);
}

async function main(command: string | undefined, { env }: NodeJS.Process): Promise<void> {
  if (command === "--help") return say(usage);
  if (env.RELEASE === undefined) throw new Error(usage);
  const settings = JSON.parse(env.RELEASE) as OperatorSettings & UpgradeSettings;
  if (command === "run") return runOperator(settings, env);
  // Process 1 of a container has no default action for signals.
  process.on("SIGTERM", () => process.exit(143));
  if (command === "prepare-upgrade") return prepareUpgrade(settings, env, say);
  if (command === "await-rollout") return awaitRollout(settings, env, say);
  throw new Error(usage);
}

main(process.argv[2], process).then(
  () => process.exit(0),
  (error: Error) => {
    writeStandard(2, `${error.message}\n`);
    process.exit(1);
  },
);
