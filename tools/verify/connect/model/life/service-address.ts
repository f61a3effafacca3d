import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export type ServiceAddress = Awaited<ReturnType<typeof openServiceAddress>>;

/** A loopback port that leads to the database, as the name of a service does. A failover interrupts it. */
export async function openServiceAddress(target: number) {
  const sockets = new Set<Socket>();
  let isInterrupted = false;
  const join = (from: Socket, to: Socket): void => {
    sockets.add(from.setNoDelay());
    from.on("error", () => undefined).pipe(to);
    from.on("close", () => (sockets.delete(from), to.destroySoon()));
  };
  const server = createServer((near) => {
    if (isInterrupted) return void near.destroy();
    const far = connect(target, "127.0.0.1");
    join(near, far);
    join(far, near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cut = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    port: (server.address() as AddressInfo).port,
    async whileInterrupted(work: () => Promise<void>): Promise<void> {
      isInterrupted = true;
      cut();
      await work().finally(() => (isInterrupted = false));
    },
    close: () => (cut(), void server.close()),
  };
}
