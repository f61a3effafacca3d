// A server warns when it opens a port, if Node lacks a private part. Each test loads the server again, because a process warns only once.
import net from "node:net";
import tls from "node:tls";
import type * as servers from "./kafka-server";
import { identity, tlsPort } from "./testing/certificates";

const own = identity("localhost");
const WARNING = [expect.stringContaining("more CPU time"), { code: "MOLDAU_PUBLIC_SOCKET_API" }];

beforeEach(() => jest.resetModules());
afterEach(() => jest.restoreAllMocks());

async function warningsOfTwoPorts(options: Pick<servers.ListenOptions, "tls"> = {}): Promise<unknown[]> {
  const warn = jest.spyOn(process, "emitWarning").mockReturnValue();
  const { createKafkaServer } = jest.requireActual<typeof servers>("./kafka-server");
  const server = createKafkaServer({ open: () => undefined, handle: jest.fn() });
  for (let i = 0; i < 2; i++) await server.listen({ host: "127.0.0.1", port: 0, ...options });
  await server.close(0);
  return warn.mock.calls;
}

it("does not warn with this version of Node", async () => {
  expect(await warningsOfTwoPorts({ tls: tlsPort(own) })).toEqual([]);
});

it("warns once if a listener's handle cannot read into our memory", async () => {
  jest.spyOn(net, "createServer").mockImplementation(() => {
    const listener = new net.Server();
    const handle = () => Reflect.get(listener, "_handle") as object;
    return listener.on("listening", () => Object.defineProperty(handle(), "useUserBuffer", { value: undefined }));
  });
  expect(await warningsOfTwoPorts()).toEqual([WARNING]);
});

it("warns once if a TLS socket lacks a part", async () => {
  const { TLSSocket } = tls;
  class ChangedSocket extends TLSSocket {
    _wrapHandle = undefined;
  }
  Object.assign(tls, { TLSSocket: ChangedSocket });
  try {
    expect(await warningsOfTwoPorts({ tls: tlsPort(own) })).toEqual([WARNING]);
  } finally {
    Object.assign(tls, { TLSSocket });
  }
});
