// Tests what is in deploy/: the chart, the image, compose.yaml and the systemd units.
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Argument, Command } from "commander";
import { namespacesRefused } from "../chaos/faults/network";
import { checkChart } from "./chart/check-chart";
import { available } from "./check";
import { buildImage } from "./containers/build-image";
import { inSandbox, type Task } from "./sandbox/sandbox";

/** The parts that start containers, with the programs that they need besides buildah. */
const running: Record<Task["part"], string[]> = {
  image: [],
  terminal: ["script"],
  compose: ["docker-compose"],
  systemd: ["systemd-analyze"],
  kubernetes: ["helm", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"],
};

const command = new Command("npm run deploy-test --")
  .description(
    "Renders and validates the chart, builds the image, and runs what the chart, compose.yaml and the units say.",
  )
  .addArgument(new Argument("[parts...]", "default: all").choices(["chart", ...Object.keys(running)]))
  .option("--brief", "in Kubernetes, only the installation and one rolling upgrade", false)
  .option("--update", "write the golden renders anew", false)
  .option("--keep <dir>", "work there and keep the logs; an image in it is used again")
  .addHelpText(
    "after",
    `
Examples:
  npm run deploy-test -- chart --update            after a change of the chart
  npm run deploy-test -- kubernetes --keep /tmp/k  with the logs of all pods`,
  )
  .parse();
const { brief, update, keep } = command.opts<{ brief: boolean; update: boolean; keep?: string }>();
const isWanted = (part: string) => command.args.length === 0 || command.args.includes(part);

function failed(error: unknown): void {
  console.log(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}

async function main(work: string): Promise<void> {
  if (isWanted("chart") && available("chart", "helm")) await checkChart(work, { update }).catch(failed);
  const parts = (Object.keys(running) as Task["part"][]).filter(
    (part) => isWanted(part) && available(part, "buildah", ...running[part]),
  );
  if (parts.length === 0) return;
  const refusal = await namespacesRefused();
  if (refusal !== undefined) return console.log(`SKIPPED ${parts.join(", ")}: ${refusal}`);
  const image = await buildImage(join(work, "build"));
  for (const part of parts) await inSandbox({ part, image, brief, directory: join(work, part) }).catch(failed);
}

const work = keep === undefined ? mkdtempSync(join(tmpdir(), "moldau-deploy-")) : resolve(keep);
mkdirSync(work, { recursive: true });
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
process.on("exit", () => {
  if (keep === undefined) rmSync(work, { recursive: true, force: true, maxRetries: 5 });
});
main(work).catch(failed);
