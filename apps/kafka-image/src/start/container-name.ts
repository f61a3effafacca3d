// The quorum stores the addresses of its voters. A container's default host name is its id, which changes when Compose recreates it.
import { Resolver } from "node:dns/promises";
import { networkInterfaces } from "node:os";

const QUERY = { timeout: 2_000, tries: 1 };

/** The container's name, which Compose keeps. It is undefined if the engine's name server does not resolve it. */
export async function containerName(): Promise<string | undefined> {
  const interfaces = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const own = interfaces.filter(({ family, internal }) => family === "IPv4" && !internal).map((each) => each.address);
  const [address] = own;
  if (address === undefined) return undefined;
  const resolver = new Resolver(QUERY);
  try {
    // Docker responds with NAME.NETWORK. Unlike `reverse`, `resolvePtr` does not read the id from /etc/hosts.
    const [qualified = ""] = await resolver.resolvePtr(`${address.split(".").reverse().join(".")}.in-addr.arpa`);
    const name = qualified.split(".")[0]!;
    const addresses = await resolver.resolve4(name);
    return own.some((each) => addresses.includes(each)) ? name : undefined;
  } catch {
    return undefined;
  }
}
