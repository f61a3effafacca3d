// Tests what is in deploy/: the chart, the image, compose.yaml and the systemd units.
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { Argument, Command } from "commander";
import { describeUnless, temporaryFolder } from "../../support/suites";
import { namespacesRefused } from "../chaos/faults/network";
import { checkChart } from "./chart/check-chart";
import { missing } from "./check";
import { buildImage, type Image } from "./containers/build-image";
import { inSandbox, type Task } from "./sandbox/sandbox";

const controlPlane = ["helm", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** The parts that start containers, with the programs that they need besides buildah. */
const running: Record<Task["part"], string[]> = {
  image: [],
  terminal: ["script"],
  compose: ["docker-compose"],
  systemd: ["systemd-analyze"],
  kubernetes: controlPlane,
  upgrades: controlPlane,
  operator: controlPlane,
};

const command = new Command("npm run verify -- deploy")
  .description(
    "Renders and validates the chart, builds the image, and runs what the chart, compose.yaml and the units say.",
  )
  .addArgument(new Argument("[parts...]", "default: all").choices(["chart", ...Object.keys(running)]))
  .option("--brief", "in Kubernetes, only the installation and one rolling upgrade", false)
  .option("--update", "write the golden renders again", false)
  .option("--keep <dir>", "work there and keep the logs; an image in it is used again")
  .addHelpText(
    "after",
    `
Examples:
  npm run verify -- deploy chart --update            after a change of the chart
  npm run verify -- deploy kubernetes --keep /tmp/k  with the logs of all pods`,
  )
  .parse();
const { brief, update, keep } = command.opts<{ brief: boolean; update: boolean; keep?: string }>();
const isWanted = (part: string) => command.args.length === 0 || command.args.includes(part);

const work = keep === undefined ? temporaryFolder("deploy") : resolve(keep);
mkdirSync(work, { recursive: true });

if (isWanted("chart")) describeUnless(missing("helm"))("chart", () => checkChart(work, { update }));

let image: Promise<Image> | undefined;
for (const part of (Object.keys(running) as Task["part"][]).filter(isWanted)) {
  describeUnless(missing("buildah", ...running[part]))(part, () => {
    test(`${part} works in a sandbox`, async () => {
      const refusal = await namespacesRefused();
      if (refusal !== undefined) return console.log(`SKIPPED ${part}: ${refusal}`);
      image ??= buildImage(join(work, "build"));
      await inSandbox({ part, image: await image, brief, directory: join(work, part) });
    });
  });
}
