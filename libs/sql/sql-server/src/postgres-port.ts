// The port for PostgreSQL's clients. The code of the protocol is loaded with the first connection.
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Log } from "@moldau/services-kit";

export interface PostgresPort {
  readonly port: number;
  close(): void;
}

/** If `accept` rejects, the client gets the reason. Rejects with Node's own error, such as EADDRINUSE. */
export async function listenForPostgres(
  { host, port }: { readonly host: string; readonly port: number },
  accept: (socket: Socket) => Promise<void>,
  log: Log | undefined,
): Promise<PostgresPort> {
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    socket.on("error", () => undefined);
    accept(socket).catch(({ message }: Error) => rejectPostgres(socket, message));
  });
  await once(server.listen(port, host), "listening");
  server.on("error", ({ message }) => log?.("warn", message));
  return { port: (server.address() as AddressInfo).port, close: () => void server.close() };
}

export async function rejectPostgres(socket: Socket, reason: string): Promise<void> {
  const { rejectConnection } = await import("@moldau/sql-postgres");
  await rejectConnection(socket, reason);
}
