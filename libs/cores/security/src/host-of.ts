/** Java's `InetAddress.getHostAddress`: IPv6 addresses have all eight groups, without leading zeros. */
export function hostOf(address: string): string {
  if (!address.includes(":")) return address;
  const [groups, ...zone] = address.split("%");
  const [start = "", end] = groups!.split("::");
  const before = groupsOf(start);
  const after = groupsOf(end ?? "");
  const missing = end === undefined ? 0 : Math.max(0, 8 - before.length - after.length);
  return [[...before, ...Array<string>(missing).fill("0"), ...after].join(":"), ...zone].join("%");
}

function groupsOf(text: string): string[] {
  return text === "" ? [] : text.split(":").map((group) => group.replace(/^0+(?=.)/, "").toLowerCase());
}
