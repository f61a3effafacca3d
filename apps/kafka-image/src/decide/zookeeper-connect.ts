import { splitList } from "@moldau/config";
import { isLoopback } from "./listeners";

/** The value of `zookeeper.connect`. */
export interface ZooKeeperConnect {
  /** Each server, as `host:port`. */
  readonly servers: readonly string[];
  /** The chroot path without a final slash. It is empty for the root. */
  readonly chroot: string;
  /** Whether ZooKeeper is in the container's own network namespace. */
  readonly isLocal: boolean;
}

export function parseConnect(connect: string): ZooKeeperConnect {
  const [, list = "", chroot = ""] = /^([^/]*)(.*?)\/*$/s.exec(connect.trim())!;
  const addresses = splitList(list).map((server) => /^(?<host>.*?)(?::(?<port>\d+))?$/s.exec(server)!.groups!);
  return {
    servers: addresses.map(({ host, port = "2181" }) => `${host}:${port}`),
    chroot,
    isLocal: addresses.every(({ host }) => isLoopback(host!)),
  };
}
