import type { Socket } from "node:net";
import { defaultLimits } from "./limits";
import { tuneSocket } from "./socket-handle";
import { systemCalls } from "./system-calls";
import { onLinux } from "./testing/answer-file";

function callsFor(remoteAddress: string, isTls: boolean): string[] {
  const calls: string[] = [];
  jest.spyOn(systemCalls()!, "setBuffer").mockImplementation((_, which, bytes) => calls.push(`${which} ${bytes}`));
  jest.spyOn(systemCalls()!, "stopPacing").mockImplementation(() => calls.push("no pacing"));
  const socket = { remoteAddress, _handle: { fd: 99 } } as unknown as Socket;
  tuneSocket(socket, { ...defaultLimits, tlsSendBufferBytes: 1_000 }, { isTls });
  return calls;
}

onLinux("only clients on loopback lose the system's congestion control", () => {
  for (const near of ["127.0.0.1", "::ffff:127.0.0.6", "::1"]) expect(callsFor(near, false)).toEqual(["no pacing"]);
  for (const far of ["10.127.0.1", "::12", "2001:db8::1"]) expect(callsFor(far, false)).toEqual([]);
});

onLinux("TLS has a send buffer of its own size", () => {
  expect(callsFor("10.0.0.1", true)).toEqual(["send 1000"]);
});
