import type { Socket } from "node:net";
import { defaultLimits } from "./limits";
import { tuneSocket } from "./socket-handle";
import { systemCalls } from "./system-calls";
import { onLinux } from "./testing/answer-file";

function callsFor(isTls: boolean): string[] {
  const calls: string[] = [];
  jest.spyOn(systemCalls()!, "setBuffer").mockImplementation((_, which, bytes) => calls.push(`${which} ${bytes}`));
  const socket = { _handle: { fd: 99 } } as unknown as Socket;
  tuneSocket(socket, { ...defaultLimits, tlsSendBufferBytes: 1_000 }, { isTls });
  return calls;
}

onLinux("TLS has a send buffer of its own size", () => {
  expect(callsFor(true)).toEqual(["send 1000"]);
  expect(callsFor(false)).toEqual([]);
});
