import type { Config } from "@moldau/config";
import { isForControllers, type Listener, ListenError, parseListeners, type RoleContext } from "@moldau/host";
import type { KafkaServer } from "@moldau/net";
import type { ListenerTransport } from "./secured-listeners";

/** How long connections may take to finish their requests when their listener is removed. */
const GRACE_MS = 1_000;

/** The listeners for administrators of the controllers (controller.listener.names). */
export function controllerListeners(config: Pick<Config, "list">): Listener[] {
  return parseListeners("listeners", config.list("listeners")).filter(({ name }) => isForControllers(config, name));
}

/**
 * The listeners for clients: all but those of controllers, and the one that the roles use among themselves. @throws ListenError if
 * there is none
 */
export function clientListeners(config: Pick<Config, "list">): [Listener, ...Listener[]] {
  const [first, ...others] = withClients(config);
  if (first === undefined) {
    throw new ListenError(
      "listeners: a gateway needs a listener for clients, e.g. listeners=PLAINTEXT://127.0.0.1:9092",
    );
  }
  return [first, ...others];
}

export function hasClientListener(config: Pick<Config, "list">): boolean {
  return withClients(config).length > 0;
}

function withClients(config: Pick<Config, "list">): Listener[] {
  return parseListeners("listeners", config.list("listeners")).filter(
    ({ name }) => name !== "RPC" && !isForControllers(config, name),
  );
}

interface Open {
  listener: Listener;
  /** The port that the system assigned; it differs from the configured one if that is 0. */
  bound: number;
}

/**
 * The addresses at which a gateway listens, one for each listener, and their changes at run time. New listeners open before
 * removed ones close. If an address cannot be opened, that is logged and the others still serve. Source: DynamicListenerConfig,
 * SocketServer.addListeners.
 */
export class ClientListeners {
  readonly #open = new Map<string, Open>();
  #work: Promise<void> = Promise.resolve();

  constructor(
    private readonly server: Pick<KafkaServer<unknown>, "listen" | "unlisten">,
    private readonly log: RoleContext["telemetry"]["log"],
    private readonly shared?: RoleContext["sharedPorts"],
    /** Prepares a listener before it opens; rejects if no client could use it. */
    private readonly prepare: (name: string) => Promise<ListenerTransport> = () => Promise.resolve({}),
  ) {}

  get size(): number {
    return this.#open.size;
  }

  /** Opens a port for a listener of that name and returns its number. @throws ListenError, ConfigError, TlsError */
  async listen({ name, host, port }: Listener): Promise<number> {
    const transport = await this.prepare(name);
    // If this process already listens at this address for calls between roles, the clients share that port.
    const source = this.shared?.find((each) => each.port === port && each.host === host);
    try {
      return await this.server.listen({ host, port, label: name, source, ...transport });
    } catch (error) {
      const isPortInUse =
        (error as { cause?: NodeJS.ErrnoException }).cause?.code === "EADDRINUSE" ||
        /EADDRINUSE|in use/.test(String(error));
      throw new ListenError(
        isPortInUse
          ? `port ${host === "" ? "" : `${host}:`}${port} is in use: ` +
              "stop the process that listens on it, or choose another port (--port, listeners)"
          : (error as Error).message,
      );
    }
  }

  /** Opens a listener that is part of the set; returns its port. @throws ListenError, ConfigError, TlsError */
  async open(listener: Listener): Promise<number> {
    const bound = await this.listen(listener);
    this.#open.set(listener.name, { listener, bound });
    return bound;
  }

  /** Changes the set of listeners to `wanted`. Resolves when that is done, as far as it is possible. */
  follow(wanted: readonly Listener[]): Promise<void> {
    this.#work = this.#work.then(() => this.#reconcile(wanted));
    return this.#work;
  }

  async #reconcile(wanted: readonly Listener[]): Promise<void> {
    const gone = [...this.#open.values()].filter(({ listener }) => !wanted.some((each) => isSame(each, listener)));
    const fresh = wanted.filter((each) => !isSame(each, this.#open.get(each.name)?.listener));
    // A new address with the port of an old one cannot be opened before the old one is closed.
    const inTheWay = gone.filter(({ bound }) => fresh.some(({ port }) => port === bound));
    await this.#close(inTheWay);
    for (const listener of fresh) {
      try {
        await this.open(listener);
        this.log.info({ listener: listener.name, port: listener.port }, "listening");
      } catch (error) {
        this.log.error({ listener: listener.name, err: error }, (error as Error).message);
      }
    }
    await this.#close(gone.filter((each) => !inTheWay.includes(each)));
  }

  async #close(gone: readonly Open[]): Promise<void> {
    for (const { listener, bound } of gone) {
      if (this.#open.get(listener.name)?.bound === bound) this.#open.delete(listener.name);
      await this.server.unlisten(bound, GRACE_MS);
      this.log.info({ listener: listener.name, port: bound }, "stopped listening");
    }
  }
}

export function isSame(a: Listener, b: Listener | undefined): boolean {
  return b !== undefined && a.name === b.name && a.host === b.host && a.port === b.port;
}
