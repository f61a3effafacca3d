import { CoordinatorResets } from "./coordinator-resets";

function afterLossOf(lostHost: string) {
  const clock = { ms: 0, monotonicMs: () => clock.ms };
  const resets = new CoordinatorResets(301, clock);
  const gateway = (nodeId: number, host: string, fenced: boolean) => {
    const endpoints = new Map([["PLAINTEXT", { host, port: 9092 }]]);
    return [
      nodeId,
      { nodeId, roles: ["gateway"], fenced, inControlledShutdown: false, rack: null, endpoints },
    ] as const;
  };
  for (const fenced of [false, true])
    resets.follow(new Map([gateway(301, "a", false), gateway(302, lostHost, fenced)]));
  return { resets, clock };
}

const client = (softwareName = "librdkafka") => ({ port: 1, softwareName });

it("fails one lookup of each kind on each connection of librdkafka, for a while after a gateway has left", () => {
  const { resets, clock } = afterLossOf("b");
  const one = client();
  expect([0, 0, 1, 1].map((keyType) => resets.takes(one, keyType))).toEqual([true, false, true, false]);
  expect([resets.takes(client(), 0), resets.takes(client("apache-kafka-java"), 0)]).toEqual([true, false]);
  clock.ms = 60_000;
  expect(resets.takes(client(), 0)).toBe(false);
});

it("fails none behind a load balancer", () => {
  expect(afterLossOf("a").resets.takes(client(), 0)).toBe(false);
});
