import { lstat, realpath } from "node:fs/promises";
import { BlockList, isIPv6 } from "node:net";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { type Access, ConfigError } from "@moldau/connect";
import type { RuntimeConfig } from "../keys/runtime-keys";

/** Link-local ranges (RFC 3927, RFC 4291), and the metadata services that AWS, Google and Alibaba run outside them. */
function linkLocalAddresses(): BlockList {
  const list = new BlockList();
  list.addSubnet("169.254.0.0", 16);
  list.addSubnet("fe80::", 10, "ipv6");
  list.addSubnet("fd00:ec2::", 32, "ipv6");
  list.addAddress("fd20:ce::254", "ipv6");
  list.addAddress("100.100.100.200");
  return list;
}

/**
 * Returns the checks that keep a connector's configuration from reaching the worker's files or a cloud's metadata service.
 * `path` resolves with the real path if connectors may use it, and both checks throw ConfigError otherwise.
 */
export function createAccess(
  config: Pick<RuntimeConfig, "connector.allowed.paths" | "connector.allow.link.local" | "plugin.path">,
): Access {
  const linkLocal = linkLocalAddresses();
  return {
    async path(path) {
      const real = await realPathOf(resolve(path));
      const allowed = await rootsOf(config["connector.allowed.paths"]);
      const plugins = await rootsOf(config["plugin.path"]);
      if (real !== undefined && allowed.some((root) => isInside(real, { root }))) {
        // A sink that writes a file there could make the worker run it.
        if (!plugins.some((root) => isInside(real, { root }) || isInside(root, { root: real }))) return real;
        throw new ConfigError(
          `The path ${path} overlaps the worker's plugin.path, which connectors may not use. Keep plug-ins in a separate folder.`,
        );
      }
      throw new ConfigError(
        `The path ${path} is outside the folders that connectors may use. Add its folder to the worker's connector.allowed.paths.`,
      );
    },
    address(address) {
      if (config["connector.allow.link.local"]) return;
      if (!linkLocal.check(address.replace(/%.*/, ""), isIPv6(address) ? "ipv6" : "ipv4")) return;
      throw new ConfigError(
        `${address} is a link-local address. To allow it, set the worker's connector.allow.link.local to true.`,
      );
    },
  };
}

/** Resolves the links of the part that exists. Undefined for a link to nothing, because opening it could create a file anywhere. */
async function realPathOf(path: string): Promise<string | undefined> {
  try {
    return await realpath(path);
  } catch {
    const exists = await lstat(path).then(Boolean, () => false);
    const parent = exists || dirname(path) === path ? undefined : await realPathOf(dirname(path));
    return parent && join(parent, basename(path));
  }
}

async function rootsOf(folders: readonly string[]): Promise<string[]> {
  const roots = await Promise.all(
    folders.filter((folder) => folder !== "").map((folder) => realPathOf(resolve(folder))),
  );
  return roots.filter((root) => root !== undefined);
}

function isInside(path: string, { root }: { root: string }): boolean {
  const below = relative(root, path);
  return below.split(sep)[0] !== ".." && !isAbsolute(below);
}
