// An ephemeral node is a gateway or coordinator without a fixed identity, which the cluster forgets soon after it has stopped.

import { randomInt } from "node:crypto";
import { GENERATED_NODE_IDS } from "@moldau/base";
import { type LoadedConfig, withSettings } from "@moldau/config";
import { UsageError } from "../process/process-life";

/** Gives a random id to a gateway or coordinator that has none, so that one file can start any number of them. @throws UsageError */
export function withNodeId(config: LoadedConfig, roles: readonly string[]): LoadedConfig {
  const stateful = roles.find((role) => role === "broker" || role === "controller");
  if (stateful !== undefined && config.boolean("moldau.node.ephemeral"))
    throw new UsageError(
      `moldau.node.ephemeral: a ${stateful} has data, so the cluster cannot forget it; remove the key`,
    );
  if (config.isSet("node.id")) return config;
  if (stateful !== undefined)
    throw new UsageError(`node.id is not set: give each ${stateful} of a cluster a unique id`);
  if (config.isSet("moldau.node.ephemeral") && !config.boolean("moldau.node.ephemeral"))
    throw new UsageError("node.id is not set, which moldau.node.ephemeral=false requires");
  // With 100 such nodes, one start in ten million draws an id that is taken, and is rejected.
  const settings = new Map([
    ["node.id", String(randomInt(GENERATED_NODE_IDS.min, GENERATED_NODE_IDS.end))],
    ["moldau.node.ephemeral", "true"],
  ]);
  if (roles.includes("gateway") && !config.isSet("moldau.advertise")) settings.set("moldau.advertise", "ports");
  return withSettings(config, settings);
}
