import { splitAddress } from "@moldau/base";
import type { Config } from "@moldau/config";

/** The DNS names that the `Host` of a request to this node may have: those that are listed, and those of its own listeners. */
export function httpNamesOf(config: Pick<Config, "list" | "string">): string[] {
  const addresses = [
    ...[...config.list("listeners"), ...config.list("advertised.listeners")].map((each) =>
      each.replace(/^.*:\/\//, ""),
    ),
    config.string("moldau.admin.listener"),
  ];
  const hosts = addresses.flatMap((address) => (address === "" ? [] : splitAddress(address).host));
  return [...config.list("moldau.admin.hosts"), ...config.list("moldau.console.hosts"), ...hosts];
}
