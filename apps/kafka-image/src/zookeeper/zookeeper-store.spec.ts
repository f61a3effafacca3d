import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { parseConnect } from "../decide/zookeeper-connect";
import { ZooKeeperStore } from "./zookeeper-store";

function frameOf(...numbers: number[]): Buffer {
  const frame = Buffer.alloc(4 + 4 * numbers.length);
  [frame.length - 4, ...numbers].forEach((number, index) => frame.writeInt32BE(number, 4 * index));
  return frame;
}

test("a response that the library cannot read fails the request, and not the process", async () => {
  const session = frameOf(0, 30_000, 0, 1, 16, 0, 0, 0, 0);
  const truncated = frameOf(0);
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", () => socket.once("data", () => socket.write(truncated)).write(session));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const store = new ZooKeeperStore(parseConnect(`127.0.0.1:${(server.address() as AddressInfo).port}`));
  await expect(store.read()).rejects.toThrow("CONNECTION_LOSS");
  store.disconnect();
  server.close();
});
