import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { UsageError } from "@moldau/host";
import type { ServicePort } from "./service-port";

/** The port for PostgreSQL's clients, whose first connection opens the SQL server. @throws UsageError */
export async function listenForPostgres(
  { host, port }: { host: string; port: number },
  sql: ServicePort,
  onProblem: (problem: Error) => void,
): Promise<Server> {
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    socket.on("error", () => undefined);
    sql
      .pass(socket)
      .catch(async ({ message }: Error) => (await import("@moldau/sql-server")).rejectPostgres(socket, message))
      .catch(onProblem);
  });
  await once(server.listen(port, host), "listening").catch(({ code, message }: NodeJS.ErrnoException) => {
    throw new UsageError(
      `${code === "EADDRINUSE" ? `port ${port} is in use` : message}; choose another --postgres-port`,
    );
  });
  return server.on("error", onProblem);
}
