import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { createLogger } from "@moldau/telemetry";
import type { OperatorSettings } from "./core/release";
import { coreKind, KubernetesApi } from "./kubernetes/api";
import { eventReporter } from "./kubernetes/events";
import { Lease } from "./kubernetes/lease";
import { administratorLoop } from "./loops/administrator";
import { certificateLoops } from "./loops/certificates";
import { creationGuardLoops } from "./loops/creation-guard";
import { lifecycleLoops } from "./loops/lifecycle";
import { attempt, type Context, type Loop } from "./loops/loop";
import { namespaceLoops } from "./loops/namespaces";
import { Monitor } from "./monitor";

const ADMIN_PORT = 9644;

/** Runs until a signal ends the process. The loops are independent, so one that fails or waits delays no other. */
export async function runOperator(settings: OperatorSettings, env: NodeJS.ProcessEnv): Promise<void> {
  const { name, namespace } = settings;
  const log = createLogger({ service: "moldau-operator", nodeId: 0, level: "info" });
  const monitor = new Monitor();
  await monitor.listen(ADMIN_PORT);
  const api = new KubernetesApi(env, monitor.onResponse);
  const self = { ...coreKind("Pod"), metadata: { name: env.POD_NAME!, uid: env.POD_UID, namespace } };
  const context: Context = { settings, api, log, self, monitor, report: eventReporter(api, log) };

  const lease = new Lease(api, { name: `${name}-operator`, namespace }, self.metadata.name);
  process.on("SIGTERM", () => void lease.release().finally(() => process.exit(0)));
  log.info("waiting for the lease");
  await lease.acquire(() => {
    log.fatal("the lease could not be renewed, so another operator may take over");
    process.exit(1);
  });
  monitor.isLeader = true;
  log.info("ready");

  const loops = [
    ...lifecycleLoops(context),
    administratorLoop(context),
    ...creationGuardLoops(context),
    ...certificateLoops(context),
    ...namespaceLoops(context),
  ];
  await Promise.all(loops.map((loop) => repeat(context, loop)));
}

async function repeat(context: Context, loop: Loop): Promise<never> {
  for (;;) {
    await attempt(context, loop);
    await delay(timerMs(loop.pauseMs));
  }
}
