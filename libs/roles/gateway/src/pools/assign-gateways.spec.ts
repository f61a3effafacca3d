import { SeededRandom } from "@moldau/base";
import { closedPortMarker, PAIRS_MARKER, poolMarker, routeKey } from "@moldau/metadata";
import { advertise, type AdvertisedNode, CLIENT_SHARES, type GatewayPolicy, shareOf } from "../advertise";

const SEEDS = Number(process.env.ASSIGNMENT_SEEDS ?? 40);
const SHARES = Array.from({ length: CLIENT_SHARES }, (_, share) => share);
const RUNNING = { fenced: false, inControlledShutdown: false, rack: null };

type Fields = Partial<AdvertisedNode>;

const broker = (nodeId: number, fields?: Fields): AdvertisedNode => ({
  nodeId,
  roles: ["broker"],
  endpoints: new Map(),
  ...RUNNING,
  ...fields,
});
/** Its host is its id. */
const gateway = (nodeId: number, fields?: Fields, markers = [PAIRS_MARKER]): AdvertisedNode => ({
  nodeId,
  roles: ["gateway"],
  endpoints: new Map(["L", ...markers].map((name) => [name, { host: String(nodeId), port: 9092 }])),
  ...RUNNING,
  ...fields,
});

/** The gateway of each live broker, for one share. */
function assigned(nodes: AdvertisedNode[], share: number, more?: Pick<GatewayPolicy, "pins" | "pool" | "anchor">) {
  const policy = { kind: "ports", listener: "L", own: { host: "own", port: 1 }, share, ...more } as const;
  return advertise(nodes, policy)
    .all()
    .map(({ host }) => Number(host));
}

const addressesOf = (nodes: AdvertisedNode[], shares = SHARES) => shares.flatMap((share) => assigned(nodes, share));
const fractionAt = (addresses: number[], { nodeId }: AdvertisedNode) =>
  addresses.filter((each) => each === nodeId).length / addresses.length;
const deviationOf = (addresses: number[], gateways: AdvertisedNode[]) =>
  Math.max(...gateways.map((each) => Math.abs(fractionAt(addresses, each) - 1 / gateways.length)));

/** Calls `check` with 1 to 6 brokers and 2 to 8 gateways, whose ids are consecutive, a thousand apart, or random. */
function forPools(
  check: (pool: { brokers: AdvertisedNode[]; gateways: AdvertisedNode[]; below: (end: number) => number }) => void,
): void {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new SeededRandom(seed);
    const below = (end: number) => Math.floor(end * random.next());
    const ids = (length: number, first: number) => {
      const step = [() => 1, () => 1_000, () => 1 + below(10_000_000)][below(3)]!;
      return Array.from({ length }, () => (first += step()));
    };
    const brokers = ids(1 + (seed % 6), below(100)).map((id) => broker(id));
    const gateways = ids(2 + (seed % 7), 100_000_000 + below(1_000)).map((id) => gateway(id));
    try {
      check({ brokers, gateways, below });
    } catch (cause) {
      throw new Error(`seed ${seed}: ${(cause as Error).message}`, { cause });
    }
  }
}

it("divides the addresses exactly between two gateways, and within 5 % of them among more", () =>
  forPools(({ brokers, gateways }) => {
    const two = gateways.slice(0, 2);
    expect(deviationOf(addressesOf([...brokers, ...two]), two)).toBe(0);
    if (brokers.length > 1) expect(deviationOf(addressesOf([...brokers, ...gateways]), gateways)).toBeLessThan(0.05);
  }));

// Clients are a random sample of the shares, so no hash can exclude outliers. The controller corrects them (`PoolBalance`).
it("gives each gateway its share of the addresses of 200 clients, within 5 % of them in nine of ten pools", () => {
  const deviations: number[] = [];
  forPools(({ brokers, gateways, below }) => {
    const host = `10.0.${below(256)}`;
    const isNumbered = below(2) === 0;
    const shares = Array.from({ length: 200 }, (_, i) =>
      isNumbered ? shareOf(`app-${i}`, `${host}.1`) : shareOf("app", `${host}.${i}`),
    );
    const deviation = deviationOf(addressesOf([...brokers, ...gateways], shares), gateways);
    if (brokers.length > 1) deviations.push(deviation);
  });
  expect(deviations.filter((each) => each >= 0.05).length).toBeLessThan(deviations.length / 10);
  expect(Math.max(...deviations)).toBeLessThan(0.08);
});

it("changes only the addresses that an added gateway takes, or that a lost one had", () =>
  forPools(({ brokers, gateways, below }) => {
    const { nodeId } = gateways[below(gateways.length)]!;
    const without = addressesOf([...brokers, ...gateways.filter((each) => each.nodeId !== nodeId)]);
    const changed = addressesOf([...brokers, ...gateways]).filter((each, i) => each !== without[i]);
    expect(new Set(changed)).toEqual(new Set([nodeId]));
  }));

it("gives every client two gateways of its pool, whatever the racks, plans, closed ports and fenced brokers", () =>
  forPools(({ brokers, gateways, below }) => {
    const rack = () => [null, "a", "a", "b"][below(4)]!;
    const anyOf = (nodes: AdvertisedNode[]) => nodes[below(nodes.length)]!.nodeId;
    const live = [...brokers, broker(99_999_999)].map((each) => ({ ...each, rack: rack() }));
    const closed = closedPortMarker("L", anyOf(live));
    const nodes = [
      ...live,
      ...[99_999_997, 99_999_998].map((id) => broker(id, { fenced: true })),
      ...gateways.map(({ nodeId }, i) => gateway(nodeId, { rack: rack() }, [PAIRS_MARKER, ...(i ? [] : [closed])])),
      gateway(200_000_000, {}, [PAIRS_MARKER, poolMarker("batch")]),
      gateway(200_000_001, { fenced: true }),
    ];
    const favored = anyOf(gateways);
    for (let share = below(4); share < CLIENT_SHARES; share += 4) {
      const pinned = live.filter(() => below(2) === 0);
      const pins = Object.fromEntries(pinned.map(({ nodeId }) => [routeKey({ share, brokerId: nodeId }), favored]));
      const anchor = below(4) === 0 ? { brokerId: anyOf(live), gatewayId: anyOf(gateways) } : undefined;
      const known = new Set(assigned(nodes, share, { pins, anchor }));
      expect(known.size).toBeGreaterThan(1);
      expect(known.isSubsetOf(new Set(gateways.map(({ nodeId }) => nodeId)))).toBe(true);
    }
    expect(new Set(assigned(nodes, 0, { pool: "batch" }))).toEqual(new Set([200_000_000]));
  }));

it("keeps each broker at the gateways of its rack, and divides it evenly among them", () =>
  forPools(({ brokers, gateways }) => {
    const inRacks = (nodes: AdvertisedNode[]) => nodes.map((each, i) => ({ ...each, rack: `rack-${i % 2}` }));
    const racked = inRacks(gateways);
    const nodes = [...inRacks(brokers), ...racked];
    const byShare = SHARES.map((share) => assigned(nodes, share));
    for (const [i, { rack }] of inRacks(brokers).entries()) {
      const near = racked.filter((each) => each.rack === rack);
      const addresses = byShare.map((each) => each[i]!);
      expect(new Set(addresses)).toEqual(new Set(near.map(({ nodeId }) => nodeId)));
      if (near.length === 2) expect(deviationOf(addresses, near)).toBe(0);
    }
  }));

it("crosses racks for one broker only if a client would otherwise know one gateway", () => {
  const brokers = [1, 2, 3].map((id) => broker(id, { rack: "a" }));
  const gateways = [gateway(301, { rack: "a" }), gateway(302, { rack: "b" })];
  for (const share of SHARES) {
    expect(assigned([...brokers, ...gateways], share)).toEqual([301, 301, 302]);
    expect(assigned([...brokers, ...gateways, gateway(303, { rack: "a" })], share)).not.toContain(302);
  }
});

it("follows a pin, and gives the client its second gateway through another broker", () => {
  const nodes = [broker(1), broker(2), gateway(301), gateway(302)];
  for (const share of SHARES)
    expect(assigned(nodes, share, { pins: { [routeKey({ share, brokerId: 2 })]: 301 } })).toEqual([302, 301]);
});

describe("beside a gateway of release 0.7", () => {
  const brokers = [1, 2, 3].map((id) => broker(id));
  const poolWith = (older: Fields, markers: string[] = []) => [
    ...brokers,
    gateway(301),
    gateway(302),
    gateway(303, older, markers),
  ];

  it("gives the addresses that the older gateway gives", () => {
    // Captured from that release: for each of 16 shares, the last digit of each broker's gateway.
    const captured = "132 121 121 311 311 111 231 323 212 131 131 312 311 323 321 223".split(" ");
    const digitsOf = (share: number) => assigned(poolWith({}), share).map((id) => id % 10);
    expect(SHARES.map((share) => digitsOf(share).join(""))).toEqual(SHARES.map((share) => captured[share % 16]));
  });

  it.each([
    ["has stopped", poolWith({ fenced: true })],
    ["is in another pool", poolWith({}, [poolMarker("batch")])],
  ])("disregards one that %s", (_, nodes) =>
    expect(addressesOf(nodes)).toEqual(addressesOf([...brokers, gateway(301), gateway(302)])),
  );
});
