import { BoundedMap, formatAddress, type NodeId } from "@moldau/base";
import type { Configuration } from "@moldau/raft";
import type { ControllerAddress, RpcAddress } from "@moldau/rpc";

/** The listener for other controllers and all other roles. */
export const QUORUM_LISTENER = "RPC";
/** Limits the addresses that unknown controllers can announce. */
const ANNOUNCED_MAX = 32;

/**
 * The addresses of the controllers: preferably the endpoints of the voters in the log, then the addresses that controllers announced
 * themselves, then those in the configuration of this process.
 */
export class ControllerAddresses {
  readonly #configured: readonly ControllerAddress[];
  readonly #announced = new BoundedMap<NodeId, ControllerAddress>(ANNOUNCED_MAX);
  #voters: readonly ControllerAddress[] = [];
  readonly #changed: (controllers: readonly ControllerAddress[]) => void;

  constructor(configured: readonly ControllerAddress[], changed: (controllers: readonly ControllerAddress[]) => void) {
    this.#configured = configured;
    this.#changed = changed;
    // The initial voters of a new cluster need each other's addresses before there is a log.
    if (configured.length > 0) changed(configured);
  }

  /** The voters with their endpoints in the log, or with their addresses in the configuration if the log has only their ids. */
  get voters(): readonly ControllerAddress[] {
    return this.#voters.length > 0 ? this.#voters : this.#configured;
  }

  of(nodeId: NodeId): RpcAddress | undefined {
    return this.#all().get(nodeId);
  }

  /** Notes the address that a controller has announced. */
  announce(address: ControllerAddress): void {
    const known = this.#announced.get(address.id);
    if (known !== undefined && known.host === address.host && known.port === address.port) return;
    this.#announced.set(address.id, address);
    this.#changed([...this.#all().values()]);
  }

  /** Takes the current voters of the quorum, and reports their addresses if these have changed. */
  update(configuration: Configuration): void {
    const voters = configuration.voters.flatMap(({ id, endpoints }) => {
      const endpoint = endpoints.find(({ name }) => name === QUORUM_LISTENER);
      return endpoint === undefined ? [] : [{ id, host: endpoint.host, port: endpoint.port }];
    });
    const text = (each: ControllerAddress): string => `${each.id}@${formatAddress(each.host, each.port)}`;
    if (voters.map(text).join() === this.#voters.map(text).join()) return;
    this.#voters = voters;
    this.#changed([...this.#all().values()]);
  }

  #all(): Map<NodeId, ControllerAddress> {
    const all = new Map(this.#configured.map((each) => [each.id, each]));
    for (const each of [...this.#announced.values(), ...this.#voters]) all.set(each.id, each);
    return all;
  }
}
