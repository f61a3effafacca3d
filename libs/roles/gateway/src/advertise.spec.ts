import { closedPortMarker, PAIRS_MARKER, poolMarker, SELF_MARKER } from "@moldau/metadata";
import { advertise, CLIENT_SHARES, nodeOfName, shareOf, successorOf, type AdvertisedNode } from "./advertise";

const node = (nodeId: number, options: Partial<AdvertisedNode> & { kafkaPort?: number } = {}): AdvertisedNode => ({
  nodeId,
  roles: ["broker"],
  fenced: false,
  inControlledShutdown: false,
  rack: null,
  endpoints: new Map([
    ["RPC", { host: "10.0.0.9", port: 19092 }],
    [PAIRS_MARKER, { host: "", port: 0 }],
    ...(options.kafkaPort ? [["PLAINTEXT", { host: `host-${nodeId}`, port: options.kafkaPort }] as const] : []),
  ]),
  ...options,
});

describe("self", () => {
  const policy = { kind: "self", listener: "PLAINTEXT" } as const;
  const endpoints = advertise(
    [
      node(2, { kafkaPort: 9093 }),
      node(1, { kafkaPort: 9092, rack: "a" }),
      node(3, { kafkaPort: 9094, fenced: true }),
      node(101),
    ],
    policy,
  );

  it("advertises each live broker at its own listener, in order", () => {
    expect(endpoints.all()).toEqual([
      { nodeId: 1, host: "host-1", port: 9092, rack: "a" },
      { nodeId: 2, host: "host-2", port: 9093, rack: null },
    ]);
    expect(endpoints.of(3)).toBeUndefined();
  });

  it("lets a broker stand in for a coordinator without an address, always the same one", () => {
    expect(endpoints.of(101)).toBeUndefined();
    expect(endpoints.standInFor(101)).toEqual(endpoints.of(2));
    expect(endpoints.standInFor(1)).toEqual(endpoints.of(1));
  });

  it("has no stand-in for an unknown node", () => {
    expect(endpoints.standInFor(77)).toBeUndefined();
    expect(endpoints.standInFor(3)).toBeUndefined();
  });
});

describe("ports", () => {
  const policy = { kind: "ports", listener: "PLAINTEXT", own: { host: "gw", port: 9292 } } as const;
  const gateway = (nodeId: number, options: Partial<AdvertisedNode> = {}) =>
    node(nodeId, { roles: ["gateway"], kafkaPort: 9092, ...options });
  const coordinator = node(101, { roles: ["coordinator"] });
  const brokers = Array.from({ length: 12 }, (_, i) => node(i + 1));
  const addressesBy = (nodes: AdvertisedNode[]) =>
    new Map(
      advertise(nodes, policy)
        .all()
        .map(({ nodeId, host, port }) => [nodeId, `${host}:${port}`]),
    );

  it("lists only brokers, each with a port at a gateway, and names one of them for a coordinator", () => {
    const endpoints = advertise([node(1), coordinator, gateway(301)], policy);
    expect(endpoints.all()).toEqual([{ nodeId: 1, host: "host-301", port: 9093, rack: null }]);
    expect(endpoints.standInFor(101)).toEqual(endpoints.of(1));
  });

  it("advertises its own ports while no gateway is registered", () => {
    expect(advertise([node(1)], policy).of(1)).toMatchObject({ host: "gw", port: 9293 });
  });

  it("can name a broker for a coordinator whose address a gateway's stop has not changed", () => {
    const nodes = (isStopped: boolean) => [
      ...brokers,
      coordinator,
      gateway(301),
      gateway(302, { fenced: isStopped, inControlledShutdown: isStopped }),
    ];
    for (let share = 0; share < CLIENT_SHARES; share++) {
      const before = advertise(nodes(false), { ...policy, share });
      const named = advertise(nodes(true), { ...policy, share }).unmovedStandInFor(101)!;
      expect(named).toEqual(before.of(named.nodeId));
      expect(before.unmovedStandInFor(101)).toEqual(before.standInFor(101));
    }
  });

  it("spreads the nodes over the gateways; every gateway advertises the same addresses", () => {
    const nodes = [...brokers, gateway(301), gateway(302), gateway(303)];
    const endpoints = addressesBy(nodes);
    expect(new Set([...endpoints.values()].map((address) => address.split(":")[0])).size).toBe(3);
    const other = { ...policy, own: { host: "gw-2", port: 19292 } };
    expect(advertise([...nodes].reverse(), other).all()).toEqual(advertise(nodes, policy).all());
  });

  it("spreads the clients of one node over the gateways, and always gives a client the same address", () => {
    const nodes = [node(1), ...[301, 302, 303, 304].map((nodeId) => gateway(nodeId))];
    const hosts = Array.from(
      { length: CLIENT_SHARES },
      (_, share) => advertise(nodes, { ...policy, share }).of(1)!.host,
    );
    const clientsOf = (host: string) => hosts.filter((each) => each === host).length;
    for (const host of ["host-301", "host-302", "host-303", "host-304"]) expect(clientsOf(host)).toBeGreaterThan(0);
    const shares = Array.from({ length: 200 }, (_, i) => shareOf("orders", `10.0.0.${i}`));
    expect(new Set(shares).size).toBeGreaterThan(100);
    expect(shareOf("orders", "10.0.0.7")).toBe(shareOf("orders", "10.0.0.7"));
  });

  it.each([
    ["that is dead", { fenced: true }],
    ["that is about to stop", { inControlledShutdown: true }],
  ])("moves only the addresses of a gateway %s", (_, gone) => {
    const before = addressesBy([...brokers, gateway(301), gateway(302), gateway(303)]);
    const after = addressesBy([...brokers, gateway(301), gateway(302, gone), gateway(303)]);
    for (const [nodeId, address] of before) {
      if (address.startsWith("host-302")) expect(after.get(nodeId)).not.toMatch(/^host-302/);
      else expect(after.get(nodeId)).toBe(address);
    }
  });
});

describe("sni", () => {
  const own = { host: "kafka.example", port: 443 };
  const policy = { kind: "sni", listener: "SSL", own, hostPattern: "node-{id}.{host}" } as const;

  it.each([
    ["node-{id}.{host}", "node-101.kafka.example"],
    ["k8s-{id}.example", "k8s-101.example"],
    ["kafka{id}", "kafka101"],
  ])("names a node by %s, and knows it by that name", (hostPattern, host) => {
    expect(advertise([node(101)], { ...policy, hostPattern }).of(101)).toMatchObject({ host, port: 443 });
    expect(nodeOfName({ ...policy, hostPattern }, `${host.toUpperCase()}.`)).toBe(101);
  });

  it.each([undefined, "kafka.example", "node-.kafka.example", "node-1.other.example", "node-4294967297.kafka.example"])(
    "takes %s for the bootstrap address",
    (name) => expect(nodeOfName(policy, name)).toBeUndefined(),
  );

  it("knows where its clients go when it stops", () => {
    const twin = (nodeId: number, fenced = false, address = own) =>
      node(nodeId, { roles: ["gateway"], fenced, endpoints: new Map([["SSL", address]]) });
    const successorAmong = (other: AdvertisedNode) => successorOf([node(1), twin(301), other], 301, policy);
    expect(successorAmong(twin(302))).toBe("same address");
    expect(successorAmong(twin(302, false, { ...own, port: 444 }))).toBe("other address");
    expect(successorAmong(twin(302, true))).toBeUndefined();
  });
});

it("never advertises a port that a gateway cannot open", () => {
  const addressesWith = (closedAt: string) => {
    const gateways = ["a", "b"].map((host, index) => {
      const names = closedAt.includes(host) ? ["L", PAIRS_MARKER, closedPortMarker("L", 1)] : ["L", PAIRS_MARKER];
      const endpoints = new Map(names.map((name) => [name, { host, port: 9092 }]));
      return node(301 + index, { roles: ["gateway"], endpoints });
    });
    const policy = { kind: "ports", listener: "L", own: { host: "a", port: 9092 } } as const;
    const all = Array.from({ length: CLIENT_SHARES }, (_, share) =>
      advertise([node(1), ...gateways], { share, ...policy }).of(1)!,
    );
    return [...new Set(all.map(({ host, port }) => `${host}:${port}`))].sort();
  };
  expect(["", "a", "ab"].map(addressesWith)).toEqual([["a:9093", "b:9093"], ["b:9093"], ["a:9092", "b:9092"]]);
});

describe("pools", () => {
  const policy = { kind: "ports", listener: "L", own: { host: "own", port: 9092 } } as const;
  const gateway = (nodeId: number, marker = poolMarker("")) =>
    node(nodeId, {
      roles: ["gateway"],
      endpoints: new Map(["L", PAIRS_MARKER, marker].map((name) => [name, { host: String(nodeId), port: 9092 }])),
    });

  it("sends clients only to the standalone gateways of their pool, whatever the pins say", () => {
    const nodes = [node(1), gateway(301), gateway(302, poolMarker("batch")), gateway(303, SELF_MARKER)];
    for (let share = 0; share < CLIENT_SHARES; share++) {
      const hostIn = (pool: string) => advertise(nodes, { pool, share, pins: { "0/1": 302 }, ...policy }).of(1)!.host;
      expect(["", "batch"].map(hostIn)).toEqual(["301", "302"]);
    }
    expect(successorOf(nodes, 301, policy)).toBeUndefined();
  });

  it.each([2, 3, 5, 6])(
    "gives a client of a crowd the same addresses on each connection, with %i gateways",
    (length) => {
      const gateways = Array.from({ length }, (_, i) => gateway(301 + i));
      const givenAt = (brokerId: number, gatewayId: number) =>
        advertise([node(1), node(2), node(3), ...gateways], { anchor: { brokerId, gatewayId }, ...policy }).all();
      for (const { nodeId: first } of gateways) {
        const given = givenAt(2, first);
        expect(given[1]!.host).toBe(String(first));
        expect(new Set(given.map(({ host }) => host)).size).toBe(Math.min(3, length));
        for (const { nodeId, host } of given) expect(givenAt(nodeId, Number(host))).toEqual(given);
      }
    },
  );
});
