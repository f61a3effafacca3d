import type { Socket } from "node:net";
import type { NodeId } from "@moldau/base";
import { identityUri } from "@moldau/node-access";
import type { Refusal } from "../access/cluster-tls";
import { peerOf } from "../connections/peer-of";
import type { Caller } from "../connections/served-connections";
import { silenceOf, type WireOptions } from "../wire-options";
import { BulkLane } from "./bulk-lane";
import { followerOf, newTicket, readPreface } from "./preface";

/** The offer of a bulk lane to the caller of one pipe. It ends with the pipe. */
export interface LaneOffer {
  readonly ticket: string;
  readonly caller: Caller | undefined;
  /** The latest lane that the caller has opened. */
  lane: BulkLane | undefined;
  close(): void;
}

/**
 * The server's side of bulk lanes. A connection becomes the lane of a pipe if it shows the ticket that was sent on that pipe, and a
 * certificate with the same identity, or none if the pipe has none. A lane grants nothing: the pipe checks every call.
 */
export class LaneOffers {
  private readonly offers = new Map<string, LaneOffer>();

  constructor(
    private readonly wire: WireOptions,
    private readonly onRefused: (refusal: Refusal) => void,
    /** Gets the connections whose preface is that of a replication stream. */
    private readonly onStream: (socket: Socket, followerId: NodeId, caller: Caller | undefined) => void,
  ) {}

  get openLanes(): number {
    return [...this.offers.values()].filter(({ lane }) => lane?.isOpen).length;
  }

  offer(caller: Caller | undefined): LaneOffer {
    const offer: LaneOffer = {
      ticket: newTicket(),
      caller,
      lane: undefined,
      close: () => {
        this.offers.delete(offer.ticket);
        offer.lane?.close("its pipe has closed");
      },
    };
    this.offers.set(offer.ticket, offer);
    return offer;
  }

  /** Takes a connection that claims to be a lane. `caller`: undefined in plaintext. */
  accept(socket: Socket, caller?: Caller): void {
    const { wire } = this;
    readPreface(socket, silenceOf(wire), ({ ticket, number }) => {
      const followerId = followerOf({ ticket, number });
      if (followerId !== undefined) return this.onStream(socket, followerId, caller);
      const offer = this.offers.get(ticket);
      // Its pipe has closed meanwhile, or a later attempt has overtaken it.
      if (offer === undefined || number <= (offer.lane?.number ?? 0)) return void socket.destroy();
      if (nameOf(offer.caller) !== nameOf(caller)) {
        const reason = "the peer requested the bulk lane of a process with a different certificate";
        this.onRefused({ by: "us", peer: peerOf(socket), reason, certificate: caller?.certificate });
        return void socket.destroy();
      }
      const former = offer.lane;
      offer.lane = new BulkLane(socket, { number, wire });
      former?.close("the caller has opened another lane");
    });
  }

  /** Call every TICK_MS. */
  tick(isPingDue: boolean): void {
    for (const { lane } of this.offers.values()) lane?.tick(isPingDue);
  }

  close(): void {
    for (const offer of this.offers.values()) offer.close();
  }
}

function nameOf(caller: Caller | undefined): string | undefined {
  return caller && identityUri(caller.identity);
}
