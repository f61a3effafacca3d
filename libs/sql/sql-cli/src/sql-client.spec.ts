import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { SqlClient } from "./sql-client";

it.each<[string, string, RequestListener]>([
  ["http", "write https://", (request) => request.socket.destroy()],
  ["https", "write http://", () => undefined],
  ["http", "is a SQL server", (_, response) => response.writeHead(404).end()],
])("advises for a wrong %s address: %s", async (scheme, remedy, listener) => {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = new SqlClient({ url: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}` });
  try {
    await expect(client.execute({ ksql: "SHOW TYPES;" }, new AbortController().signal)).rejects.toThrow(remedy);
  } finally {
    client.close();
    server.close();
  }
});
