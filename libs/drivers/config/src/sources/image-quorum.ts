// Derives the quorum settings of a controller from the variables of the Docker images bitnami/kafka and apache/kafka, as their
// start scripts do. Explicit settings take precedence. Source: libkafka.sh in bitnami/containers, docker/examples in
// apache/kafka.

import { splitList } from "@moldau/config-keys";
import type { ImageSetup } from "./image-setup";

export const INITIAL_CONTROLLERS = "KAFKA_INITIAL_CONTROLLERS";
const FORMAT_ARGS = "STORAGE_FORMAT_ARGS";
const BOOTSTRAP = "controller.quorum.bootstrap.servers";

export function applyImageQuorum(setup: ImageSetup): void {
  if (!splitList(setup.value("process.roles") ?? "").includes("controller")) return;
  applyInitialControllers(setup);
  applyStandalone(setup);
}

/**
 * Applies the list of initial controllers from the image's variables. The directory ids are left out, because a controller
 * creates its own.
 */
function applyInitialControllers(setup: ImageSetup): void {
  const { env, findings } = setup;
  const variable = env[INITIAL_CONTROLLERS] ? INITIAL_CONTROLLERS : FORMAT_ARGS;
  const list = env[INITIAL_CONTROLLERS] || /(?:--initial-controllers|-I)[= ]+(\S+)/.exec(env[FORMAT_ARGS] ?? "")?.[1];
  if (list === undefined) {
    if (env[FORMAT_ARGS]) findings.notes.push(`${FORMAT_ARGS}: no effect, only --initial-controllers is read`);
  } else if (setup.value("controller.quorum.voters")) {
    findings.notes.push(`${variable}: no effect, controller.quorum.voters is set`);
  } else {
    // An item is `ID@HOST:PORT:DIRECTORY_ID`.
    const voters = splitList(list).map((item) => item.replace(/(?<=:\d+):[\w+/=-]{22,24}$/, ""));
    setup.setDefault("moldau.controller.initial.voters", voters.join(), variable);
    setup.setDefault(BOOTSTRAP, voters.map((voter) => voter.slice(voter.indexOf("@") + 1)).join(), variable);
  }
}

/** A controller of bitnami/kafka that names no controllers is the only one. */
function applyStandalone(setup: ImageSetup): void {
  if (!setup.env["KAFKA_CFG_PROCESS_ROLES"] || setup.value("controller.quorum.voters")) return;
  const [name] = controllerListeners(setup);
  const listener = splitList(setup.value("listeners") ?? "").find((item) => item.toUpperCase().startsWith(`${name}:`));
  const port = /:(\d+)$/.exec(listener ?? "")?.[1];
  if (port !== undefined) setup.setDefault(BOOTSTRAP, `localhost:${port}`, "KAFKA_CFG_PROCESS_ROLES");
}

function controllerListeners(setup: ImageSetup): string[] {
  return splitList(setup.value("controller.listener.names")?.toUpperCase() ?? "");
}
