// Tests what is in deploy/: the chart, the image, compose.yaml and the systemd units.
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { Argument, Command } from "commander";
import { describeUnless, temporaryFolder } from "../../support/suites";
import { namespacesRefused } from "../chaos/faults/network";
import { lacksRelease, releaseTree } from "../releases/releases";
import { checkChart } from "./chart/check-chart";
import { missing } from "./check";
import { buildImage, type Image, imageArchives } from "./containers/build-image";
import { createCgroups } from "./kubelets/cgroups";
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
  teams: controlPlane,
  kubelets: [...controlPlane, "kubectl", "kubelet", "kube-proxy", "coredns", "containerd", "ctr", "runc", "host-local"],
};

const command = new Command("npm run verify -- deploy")
  .description(
    "Renders and validates the chart, builds the image, and runs what the chart, compose.yaml and the units say.",
  )
  .addArgument(new Argument("[parts...]", "default: all").choices(["chart", ...Object.keys(running)]))
  .option("--brief", "in Kubernetes, only the installation and one rolling upgrade", false)
  .option("--step <text>", "in the part kubernetes, only the installation and the steps with this text", "")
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
const { brief, step, update, keep } = command.opts<{ brief: boolean; step: string; update: boolean; keep?: string }>();
const isWanted = (part: string) => command.args.length === 0 || command.args.includes(part);

const work = keep === undefined ? temporaryFolder("deploy") : resolve(keep);
mkdirSync(work, { recursive: true });

if (isWanted("chart")) describeUnless(missing("helm"))("chart", () => checkChart(work, { update }));

let image: Promise<Image> | undefined;
/** Two probes at once would use the same namespace. */
let probe: Promise<string | undefined> | undefined;

async function run(part: Task["part"]): Promise<void> {
  const refusal = await (probe ??= namespacesRefused());
  if (refusal !== undefined) return console.log(`SKIPPED ${part}: ${refusal}`);
  if ((part === "kubelets" || part === "operator") && lacksRelease())
    return console.log(`SKIPPED ${part}: ${lacksRelease()}`);
  const cgroups = part === "kubelets" ? createCgroups(part) : undefined;
  if (typeof cgroups === "string") return console.log(`SKIPPED ${part}: ${cgroups}`);
  const task = {
    part,
    brief,
    step,
    directory: join(work, part),
    ...(part === "operator" && { previous: releaseTree().directory }),
    image: await (image ??= buildImage(join(work, "build"))),
  };
  await inSandbox({ ...task, machines: cgroups && { cgroups, archives: await imageArchives(join(work, "build")) } });
}

const parts = (Object.keys(running) as Task["part"][]).filter(isWanted);
/** It mostly waits for Kubernetes, so the brief form starts it with the first part. */
let teams: Promise<void> | undefined;
for (const part of parts) {
  describeUnless(missing("buildah", ...running[part]))(part, () => {
    test(`${part} works in a sandbox`, async () => {
      if (brief && parts.includes("teams") && !missing(...running.teams))
        (teams ??= run("teams")).catch(() => undefined);
      await ((part === "teams" && teams) || run(part));
    });
  });
}
