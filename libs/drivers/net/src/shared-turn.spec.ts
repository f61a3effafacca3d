import { until } from "@moldau/e2e-support";
import { framed } from "./frame-reader";
import { Client, serve } from "./testing/serve";

const clients = 30;
const requestsOfEach = 60;
const requests = Buffer.concat(Array.from({ length: requestsOfEach }, () => framed([Buffer.from("request")])).flat());

/** A server whose requests take a simulated millisecond each, and clients with open connections. */
async function busyServer(answered: () => void) {
  let nowMs = 0;
  const { port, server } = await serve({
    monotonicMs: () => nowMs,
    handle: () => {
      nowMs += 1;
      answered();
      return Promise.resolve([Buffer.from("answer")]);
    },
  });
  const busy = Array.from({ length: clients }, () => new Client(port));
  await until("the connections", () => server.connections.size === clients);
  return { port, server, busy };
}

it("many connections with many requests each do not block the event loop", async () => {
  let answered = 0;
  let inTurn = 0;
  let most = 0;
  const { busy } = await busyServer(() => {
    answered++;
    inTurn++;
  });
  const look = () => {
    most = Math.max(most, inTurn);
    inTurn = 0;
    if (answered < clients * requestsOfEach) setImmediate(look);
  };
  setImmediate(look);
  for (const { socket } of busy) socket.write(requests);
  await until("all answers", () => answered === clients * requestsOfEach);
  // Requests of ten milliseconds, and then one of each connection. Twice, because sockets and immediates count separately.
  expect(most).toBeLessThanOrEqual(2 * (10 + clients));
});

it("new connections do not wait for the requests of busy ones, although Node accepts one in a turn", async () => {
  let answered = 0;
  const newcomers = 50;
  const { port, server, busy } = await busyServer(() => answered++);
  for (const { socket } of busy) socket.write(requests);
  for (let i = 0; i < newcomers; i++) new Client(port);
  let before: number | undefined;
  const look = () => {
    if (server.connections.size === clients + newcomers) before = answered;
    else setImmediate(look);
  };
  look();
  await until("all answers", () => before !== undefined && answered === clients * requestsOfEach);
  expect(before).toBeLessThan((clients * requestsOfEach) / 4);
});
