import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { formatAddress, SIBLING_ID_STEP, SIBLING_PORT_STEP } from "@moldau/base";
import { type Config, joinDirectories, type NodeKey } from "@moldau/config";
import { isForControllers, parseListeners, UsageError } from "@moldau/host";

// Siblings are the additional nodes that `moldau server --processes` derives from the configuration file of one node. That node
// has index 0. A sibling's id, ports and directories follow from its index, so a restart finds the same nodes.

/** The folder in a log directory, or in one with certificates, that has a folder for each further node. */
const NODES = "nodes";

type FileConfig = Pick<Config, "string" | "text" | "list" | "number" | "isSet">;

export const siblingId = (config: FileConfig, index: number): number =>
  config.number("node.id") + index * SIBLING_ID_STEP;

/**
 * The settings in which node `index` (from 1) of a machine differs from the file. It has all roles but that of a controller.
 * @throws UsageError if the file's node cannot have siblings
 */
export function siblingSettings(config: FileConfig, index: number): Map<string, string> {
  const id = siblingId(config, index);
  const roles = config.list("process.roles").filter((role) => role !== "controller");
  if (roles.length === 0) {
    throw new UsageError(
      "--processes: a machine needs only one controller; the configuration has no other role in process.roles",
    );
  }
  if (config.string("moldau.advertise") === "ports" && roles.includes("gateway")) {
    throw new UsageError(
      "--processes: with moldau.advertise=ports a gateway has a port for each node, so each gateway on a machine needs a separate configuration file with different ports",
    );
  }
  const shift = (key: NodeKey<"list">): string =>
    parseListeners(key, config.list(key))
      .filter(({ name }) => !isForControllers(config, name))
      .map(({ name, host, port }) => `${name}://${formatAddress(host, shifted(port, index))}`)
      .join(",");
  const settings = new Map([
    ["node.id", String(id)],
    ["process.roles", roles.join(",")],
    ["listeners", shift("listeners")],
    ["log.dirs", joinDirectories(directoriesOf(config).map((directory) => join(directory, NODES, String(id))))],
  ]);
  if (config.isSet("broker.id")) settings.set("broker.id", String(id));
  if (config.isSet("advertised.listeners")) settings.set("advertised.listeners", shift("advertised.listeners"));
  const portOffset = config.number("moldau.node.port.offset");
  if (portOffset > 0) settings.set("moldau.node.port.offset", String(portOffset + index));
  const admin = /^(.*):(\d+)$/.exec(config.string("moldau.admin.listener"));
  if (admin) settings.set("moldau.admin.listener", `${admin[1]}:${shifted(Number(admin[2]), index)}`);
  const log = config.string("moldau.log.file");
  if (log !== "") settings.set("moldau.log.file", log.replace(/(\.[^./\\]*)?$/, `-${id}$1`));
  const certificates = config.string("moldau.cluster.certificates");
  const own = join(certificates, NODES, String(id));
  // A certificate may also be for any node with these roles.
  if (certificates !== "" && existsSync(own)) settings.set("moldau.cluster.certificates", own);
  return settings;
}

/** The highest index of a sibling that has run before and has data; 0 if there is none. */
export function siblingsOnDisk(config: FileConfig): number {
  const ids = directoriesOf(config).flatMap((directory) => {
    const nodes = join(directory, NODES);
    return existsSync(nodes) ? readdirSync(nodes).map(Number) : [];
  });
  const indexes = ids.map((id) => (id - config.number("node.id")) / SIBLING_ID_STEP);
  return Math.max(0, ...indexes.filter((index) => Number.isInteger(index)));
}

/** The folder for what belongs to all siblings. */
export const siblingsFolder = (config: FileConfig): string => join(directoriesOf(config)[0]!, NODES);

function directoriesOf(config: FileConfig): string[] {
  const several = config.list("log.dirs");
  return several.length > 0 ? several : [config.text("log.dir")];
}

/** Returns a sibling's port. Port 0, which lets the system choose, stays 0. */
const shifted = (port: number, index: number): number => (port === 0 ? 0 : port + index * SIBLING_PORT_STEP);
