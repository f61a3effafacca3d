/** Addresses in CIDR notation, "10.0.0.0/8" or "2001:db8::/32", which ACLs may name instead of one host. Source: CidrUtils (Kafka 4.4). */
interface HostRange {
  readonly bytes: readonly number[];
  readonly prefixLength: number;
}

/** Whether the host of an ACL stands for a range, valid or not. */
export function isRange(host: string): boolean {
  return host.includes("/");
}

/** Returns undefined if the text is no valid range. */
export function readRange(text: string): HostRange | undefined {
  const [address, length, ...more] = text.split("/");
  const bytes = bytesOf(address!);
  if (bytes === undefined || length === undefined || more.length > 0 || !/^\d{1,3}$/.test(length)) return undefined;
  const prefixLength = Number(length);
  return prefixLength > bytes.length * 8 ? undefined : { bytes, prefixLength };
}

/** Whether a host is in a range. An invalid range contains no host. */
export function isInRange(host: string, text: string): boolean {
  const range = readRange(text);
  const bytes = bytesOf(host);
  if (range === undefined || bytes?.length !== range.bytes.length) return false;
  return bytes.every((byte, at) => {
    const prefixBits = Math.min(8, Math.max(0, range.prefixLength - at * 8));
    const highBitsMask = (0xff00 >> prefixBits) & 0xff;
    return ((byte ^ range.bytes[at]!) & highBitsMask) === 0;
  });
}

/** Parses an IPv4 or IPv6 address into 4 or 16 bytes. Returns undefined if it is invalid. */
function bytesOf(address: string): number[] | undefined {
  if (!address.includes(":")) {
    const parts = address.split(".");
    const isValid = parts.length === 4 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) <= 255);
    return isValid ? parts.map(Number) : undefined;
  }
  // A zone such as `%eth0` is dropped. `::` may occur once, and stands for at least one group of zeros.
  const [start = "", end, ...more] = address.replace(/%.*$/s, "").split("::");
  const groupsOf = (text: string) => (text === "" ? [] : text.split(":"));
  const [before, after] = [groupsOf(start), groupsOf(end ?? "")];
  const missing = 8 - before.length - after.length;
  if (more.length > 0 || (end === undefined ? missing !== 0 : missing < 1)) return undefined;
  const groups = [...before, ...Array<string>(missing).fill("0"), ...after];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return groups.flatMap((group) => [parseInt(group, 16) >> 8, parseInt(group, 16) & 0xff]);
}
