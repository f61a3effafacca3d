// The life of a release with the operator. Most steps are failures that other operators have had.
import { existsSync } from "node:fs";
import { check } from "../check";
import { ControlPlane } from "../kubernetes/control-plane";
import { OUTSIDE } from "../kubernetes/helm-release";
import { underLoad } from "../kubernetes/load";
import type { Of } from "../kubernetes/objects";
import { Release } from "../kubernetes/release";
import { type Network, ROUTER } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { syncLikeArgo } from "./argo";
import * as credentials from "./credentials";
import * as lifecycle from "./lifecycle";
import { isOperator } from "./observe";
import * as resources from "./resources";
import * as volumes from "./volumes";

export async function checkOperator(task: Task, network: Network): Promise<void> {
  network.name(OUTSIDE, ROUTER);
  const release = new Release(task, network, await ControlPlane.start(task.directory));
  const step = (name: string, run: (release: Release) => Promise<string | void>) =>
    check(`operator: ${name}`, () => run(release));
  const loaded = (steps: () => Promise<void>) =>
    step("the load during these steps", () => underLoad(release.access, steps));
  const kills = killAtRandom(release);

  await step("the last release is installed with its own chart", lifecycle.installPrevious);
  await loaded(async () => {
    await step("it is adopted and upgraded, while its claims lose their labels", lifecycle.adopt);
    if (task.brief) return;
    await step("3, 5 and 3 brokers; each pod drains its own broker", lifecycle.scale);
    await step("a removed gateway does not block finalizing", lifecycle.finalize);
    await step("a bad value stops one pod, and the good one waits for its recovery", lifecycle.badValue);
    await step("a lagging broker holds up a drain", lifecycle.lag);
    await step("disks are replaced on request, but not a last copy", volumes.replace);
    await step("a full disk grows, also if that needs a restart", volumes.grow);
    await step("a missing CA is not replaced, and interrupted renewals finish", credentials.renew);
    await step("users get working Secrets, and an invalid topic fails alone", resources.declare);
    await step("a namespace reaches nothing of another", resources.isolation);
    await step("a namespace is deleted, and its topics stay", resources.deletion);
  });
  if (task.brief) return;
  await step("an idle operator makes almost no requests for 1,000 resources", () =>
    kills.suspendedFor(resources.idle(release, { namespace: "bank", count: 1_000 })),
  );
  await step("a fix reaches pods that are all Pending", lifecycle.allPending);
  await step("the administrator's password follows its Secret", credentials.changePassword);
  await step("a sync like Argo CD's keeps and grows the volumes", syncLikeArgo);
  await step("a new installation opens the old data", lifecycle.reinstall);
  await step("the cluster runs on without the operator", lifecycle.withoutOperator);
  console.log(`The operator was killed ${kills.count} times.`);
}

/** After every second change that it reports, and otherwise about twice a minute. */
function killAtRandom({ kubelet, plane }: Release) {
  let isSuspended = false;
  const kills = {
    count: 0,
    suspendedFor<T>(work: Promise<T>): Promise<T> {
      isSuspended = true;
      return work.finally(() => (isSuspended = false));
    },
  };
  const kill = (probability: number) => {
    for (const [name, { container, notReady }] of kubelet.pods) {
      if (isSuspended || !isOperator(name) || notReady || Math.random() > probability) continue;
      if (existsSync(`/proc/${container.pid}`) && process.kill(container.pid, "SIGKILL")) kills.count++;
    }
  };
  kubelet.mayCrash = isOperator;
  plane.on("change", ({ reason }: Of<"Event">) => reason === "Changed" && kill(0.5));
  setInterval(() => kill(1 / 30), 1_000);
  return kills;
}
