import type { ChannelOptions } from "@grpc/grpc-js";
import { Http2SubchannelConnector } from "@grpc/grpc-js/build/src/transport";
import type { Socket } from "node:net";

/** Channel option: the function that opens the channel's TCP connections. */
const DIAL = "moldau.dial";

type Dial = () => Promise<Socket>;

interface ConnectorInternals {
  tcpConnect(address: object, options: ChannelOptions): Promise<Socket>;
}

/**
 * Lets the owner of a channel open its TCP connections. grpc-js has no option for that and never gives up an attempt, so its
 * method that connects is replaced (1.14). A check makes sure that an upgrade cannot undo this unnoticed.
 */
export function replaceConnect(): void {
  const connector = Http2SubchannelConnector.prototype as unknown as Partial<ConnectorInternals>;
  const { tcpConnect } = connector;
  if (typeof tcpConnect !== "function") {
    throw new Error("this version of @grpc/grpc-js connects differently: adapt grpc-connections.ts");
  }
  connector.tcpConnect = function (this: ConnectorInternals, address, options) {
    const dial = options[DIAL] as Dial | undefined;
    return dial === undefined ? tcpConnect.call(this, address, options) : dial();
  };
}

/** Target and options of such a channel. The target's address is not used: `dial` connects. */
export function dialledBy(dial: Dial): { target: string; options: ChannelOptions } {
  return { target: "ipv4:0.0.0.0:1", options: { [DIAL]: dial } };
}
