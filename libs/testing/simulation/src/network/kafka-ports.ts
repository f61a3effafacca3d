import type { Connection, KafkaServer, KafkaServerOptions } from "@moldau/net";
import type { SimulatedProcess } from "../node/process";
import { type AcceptingPort, KafkaConnection, type KafkaPeer } from "./kafka-connection";
import type { Network } from "./network";

/** What a client can do with its connection. */
export type KafkaSocket = Pick<KafkaConnection<unknown>, "request" | "hangUp">;

/** The ports at which gateways accept Kafka clients. All machines share one range of port numbers. */
export class KafkaPorts {
  readonly #open = new Map<number, AcceptingPort<unknown>>();
  #nextId = 1;

  constructor(private readonly network: Network) {}

  /** Undefined if no process listens at the port. */
  connect(port: number, client: KafkaPeer): KafkaSocket | undefined {
    const server = this.#open.get(port);
    return server?.process.alive ? new KafkaConnection(this.#nextId++, this.network, client, server) : undefined;
  }

  /** Replaces the TCP server of a gateway that runs in `process`. */
  serverOf<D>(process: SimulatedProcess, options: KafkaServerOptions<D>): KafkaServer<D> {
    const connections = new Set<Connection<D>>();
    const ports = new Set<number>();
    const unread = { sizeBytes: 0 };
    const unlisten = async (port: number, graceMs = 1_000): Promise<void> => {
      if (ports.delete(port)) this.#open.delete(port);
      const remaining = () => [...connections].filter(({ localPort }) => localPort === port);
      for (const connection of remaining()) connection.leave("the port was closed", "port_closed");
      if (remaining().length > 0) await new Promise((resolve) => setTimeout(resolve, graceMs));
      for (const connection of remaining()) connection.close("the port was closed");
    };
    return {
      listen: ({ port, label = "" }) => {
        ports.add(port);
        this.#open.set(port, { process, port, label, options, connections, unread } as AcceptingPort<unknown>);
        return Promise.resolve(port);
      },
      unlisten,
      close: async (graceMs) => void (await Promise.all([...ports].map((port) => unlisten(port, graceMs)))),
      limit: () => undefined,
      get ports() {
        return [...ports];
      },
      connections,
      queuedBytes: 0,
    };
  }
}
