import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { createLogger } from "@moldau/telemetry";
import type { OperatorSettings } from "./core/release";
import { coreKind, KubernetesApi } from "./kubernetes/api";
import { eventReporter } from "./kubernetes/events";
import { Lease } from "./kubernetes/lease";
import { administratorLoop } from "./loops/administrator";
import { certificateLoops } from "./loops/certificates";
import { podLoop, registrationLoop } from "./loops/lifecycle";
import type { Context, Loop } from "./loops/loop";
import { resourceLoop } from "./loops/resources";

/** Runs until a signal ends the process. The loops are independent, so one that fails or waits delays no other. */
export async function runOperator(settings: OperatorSettings, env: NodeJS.ProcessEnv): Promise<void> {
  const { name, namespace } = settings;
  const log = createLogger({ service: "moldau-operator", nodeId: 0, level: "info" });
  const api = new KubernetesApi(env);
  const self = { ...coreKind("Pod"), metadata: { name: env.POD_NAME!, uid: env.POD_UID, namespace } };
  const context: Context = { settings, api, log, self, report: eventReporter(api, log) };

  const lease = new Lease(api, { name: `${name}-operator`, namespace }, self.metadata.name);
  process.on("SIGTERM", () => void lease.release().finally(() => process.exit(0)));
  log.info("waiting for the lease");
  await lease.acquire(() => {
    log.fatal("the lease could not be renewed, so another operator may take over");
    process.exit(1);
  });
  log.info("ready");

  const loops = [
    podLoop(context),
    registrationLoop(context),
    administratorLoop(context),
    ...certificateLoops(context),
    ...Object.entries(settings.namespaces).map(([each, grant]) => resourceLoop(context, each, grant)),
  ];
  await Promise.all(loops.map((loop) => repeat(context, loop)));
}

async function repeat({ report, self }: Context, loop: Loop): Promise<never> {
  for (;;) {
    await loop.pass().catch((error: Error) => report(self, "Failed", `${loop.name}: ${error.message}`));
    await delay(timerMs(loop.pauseMs));
  }
}
