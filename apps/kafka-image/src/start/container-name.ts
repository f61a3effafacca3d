// The quorum stores the addresses of its voters. A container's default host name is its id, which changes when Compose recreates it.
import { Resolver } from "node:dns/promises";
import { outerInterfaces } from "./ensemble-socket";

const QUERY = { timeout: 2_000, tries: 1 };

/** The container's name, which Compose keeps. It is undefined if the engine's name server does not resolve it. */
export async function containerName(): Promise<string | undefined> {
  const address = outerInterfaces()[0]?.address;
  if (address === undefined) return undefined;
  const resolver = new Resolver(QUERY);
  try {
    // Docker responds with NAME.NETWORK. Unlike `reverse`, `resolvePtr` does not read the id from /etc/hosts.
    const [qualified = ""] = await resolver.resolvePtr(`${address.split(".").reverse().join(".")}.in-addr.arpa`);
    const name = qualified.split(".")[0]!;
    const addresses = await resolver.resolve4(name);
    return outerInterfaces().some((own) => addresses.includes(own.address)) ? name : undefined;
  } catch {
    return undefined;
  }
}
