// Users change ports in a node's file. The profile and new nodes need the ports that the node really has.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { splitAddress } from "@moldau/base";
import { NODE_FILE, readConfigFile, splitList } from "@moldau/config";
import type { PlannedNode } from "./plan-nodes";

/** A port that the file does not state stays as it was, and so do all ports of a node whose folder is elsewhere. */
export function withEditedPorts(folder: string, node: PlannedNode): PlannedNode {
  const path = join(folder, node.name, NODE_FILE);
  if (node.isRemoved || !existsSync(path)) return node;
  const settings = new Map(readConfigFile(path).entries.map(({ key, value }) => [key, value]));
  const listenersOf = (key: string) =>
    splitList(settings.get(key) ?? "").flatMap((listener) => {
      const [, name, address] = /^(.+):\/\/(.*:\d+)$/.exec(listener) ?? [];
      return address === undefined ? [] : [{ name: name!.toUpperCase(), ...splitAddress(address) }];
    });
  // The port of another advertised host, such as a load balancer, is not a port of the node's host.
  const advertised = listenersOf("advertised.listeners").filter(({ host }) => host.toLowerCase() === node.host);
  const portOf = (name: string) =>
    [...advertised, ...listenersOf("listeners")].find((each) => each.name === name)?.port;
  const adminPort = /:(\d+)$/.exec(settings.get("moldau.admin.listener") ?? "")?.[1];
  const clientPort = portOf("SASL_SSL");
  return {
    ...node,
    rpcPort: portOf("RPC") ?? node.rpcPort,
    adminPort: Number(adminPort ?? node.adminPort),
    ...(clientPort !== undefined && { clientPort }),
  };
}
