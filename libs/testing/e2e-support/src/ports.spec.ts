import { once } from "node:events";
import { createServer } from "node:net";
import { freePort, freePorts } from "./ports";

// Every search starts at the same port, so only the reservations keep the results apart.
jest.mock("node:crypto", () => ({ randomInt: () => 0 }));

test("a port is reserved with its offsets, and a server can still listen on it", async () => {
  const first = await freePort([1, 3]);
  expect(new Set([first, first + 1, first + 3, ...(await freePorts(5))]).size).toBe(8);
  const server = createServer().listen(first, "127.0.0.1");
  await once(server, "listening");
  server.close();
});
