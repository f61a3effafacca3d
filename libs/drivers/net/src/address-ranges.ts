import { BlockList, isIP } from "node:net";

/**
 * Reads IP addresses and CIDR ranges, and returns a test for whether an address is among them.
 * @throws Error that names `key` and the invalid entry
 */
export function parseAddressRanges(key: string, ranges: readonly string[]): (address: string) => boolean {
  const listed = new BlockList();
  for (const range of ranges) {
    const [, address = "", prefix] = /^([^/%]+)(?:\/(\d+))?$/.exec(range) ?? [];
    const bits = isIP(address) === 6 ? 128 : 32;
    if (isIP(address) === 0 || Number(prefix ?? bits) > bits) {
      throw new Error(`${key}: "${range}" is neither an IP address nor a range such as 10.0.0.0/24`);
    }
    listed.addSubnet(address, Number(prefix ?? bits), familyOf(address));
  }
  return (address) => listed.check(address, familyOf(address));
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return address.includes(":") ? "ipv6" : "ipv4";
}
