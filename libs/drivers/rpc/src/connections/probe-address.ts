import { formatAddress, timerMs } from "@moldau/base";
import { connect } from "node:net";
import { lookup } from "./lookup";
import { PeerUnavailable, type ProbeOutcome, type RpcAddress } from "../service";

/** The timeout is split into parts: a process that was paused itself then reads the response before the last part ends. */
const WAIT_PARTS = 3;

/**
 * Opens a TCP connection and closes it again. The kernel accepts connections for a process that is busy, in a long garbage
 * collection or stopped, and rejects them once the process has ended. That distinguishes slow from dead.
 */
export function probeAddress(address: RpcAddress, timeoutMs: number): Promise<ProbeOutcome> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: address.host, port: address.port, lookup });
    const end = (settle: () => void): void => {
      clearTimeout(timer);
      socket.removeAllListeners();
      socket.on("error", () => undefined);
      socket.destroy();
      settle();
    };
    let timer: NodeJS.Timeout | undefined;
    const waitOn = (parts: number): void => {
      if (parts === 0) return end(() => resolve("silent"));
      timer = setTimeout(() => waitOn(parts - 1), timerMs(timeoutMs / WAIT_PARTS));
    };
    waitOn(WAIT_PARTS);
    socket.once("connect", () => end(() => resolve("alive")));
    socket.once("error", (error: NodeJS.ErrnoException) => {
      const { code = "", message } = error;
      if (code === "ECONNREFUSED") return end(() => resolve("dead"));
      // It accepted the connection and then reset it.
      if (code === "ECONNRESET") return end(() => resolve("alive"));
      if (code === "EHOSTUNREACH" || code === "EHOSTDOWN" || code === "ETIMEDOUT") return end(() => resolve("silent"));
      // This machine has no network, the process no descriptors, or the name cannot be resolved: that says nothing about the
      // peer.
      end(() =>
        reject(
          new PeerUnavailable(`${formatAddress(address.host, address.port)} could not be probed: ${message}`, false),
        ),
      );
    });
  });
}
