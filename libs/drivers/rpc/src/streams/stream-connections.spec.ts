import { until, useStallFreeTime } from "@moldau/e2e-support";
import { createPeers } from "../peers";
import { createServiceRegistry } from "../registry";
import { startRpcServer } from "../server";
import { startRelay } from "../testing/relay";
import type { StreamReceiver } from "./stream";

useStallFreeTime();

const host = "127.0.0.1";
const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

function recorder(events: string[]): StreamReceiver {
  return {
    onMessage(message, release) {
      events.push(Buffer.from(message).toString());
      release();
    },
    onClose: (reason) => events.push(`closed: ${reason}`),
  };
}

async function open({ isLocal = false, isOffered = true, silenceMs = 60_000 }) {
  const atLeader: string[] = [];
  const atFollower: string[] = [];
  const services = createServiceRegistry();
  if (isOffered) {
    services.offerStreams!((followerId, follower) => {
      follower.send([Buffer.from("hello "), Buffer.from(String(followerId))]);
      return recorder(atLeader);
    });
  }
  const server = await startRpcServer({ host, port: 0, services, silenceMs });
  const relay = await startRelay(server.port);
  const peers = createPeers({
    nodeId: 7,
    localNode: () => (isLocal ? services : undefined),
    addressOf: () => ({ host, port: relay.port }),
    controllers: [],
    silenceMs,
  });
  closing.push(() => server.stop(0), relay.close, peers.close);
  const leader = peers.openStream!(1, recorder(atFollower));
  await until("the first event", () => atFollower.length > 0);
  return { atLeader, atFollower, leader, relay };
}

describe.each([true, false])("in one process: %s", (isLocal) => {
  it("carries messages in order, and closes at both ends", async () => {
    const { atLeader, atFollower, leader } = await open({ isLocal });
    const memory = Buffer.from("a");
    leader.send([memory]);
    leader.send([memory.fill("b")]);
    await until("both messages", () => atLeader.length === 2);
    leader.close("done");
    await until("the close", () => atLeader.length === 3);
    expect(atLeader).toEqual(["a", "b", expect.stringMatching(/^closed/)]);
    expect(atFollower).toEqual(["hello 7", "closed: done"]);
  });

  it("closes if the node accepts no streams", async () => {
    const { atFollower } = await open({ isLocal, isOffered: false });
    expect(atFollower).toEqual([expect.stringMatching(/^closed/)]);
  });
});

it("both ends close a silent connection", async () => {
  const { atLeader, atFollower, relay } = await open({ silenceMs: 250 });
  relay.cut();
  await until("both ends to close", () => atLeader.length === 1 && atFollower.length === 2);
  expect([atLeader[0], atFollower[1]]).toEqual(Array(2).fill("closed: nothing arrived for 250 ms"));
});
