import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { ZERO_UUID } from "@moldau/base";
import { quietPeriod, until } from "@moldau/e2e-support";
import { applyRecords, imageOf, PAIRS_MARKER, record } from "@moldau/metadata";
import { CLIENT_SHARES } from "../advertise";
import type { Gateway } from "../gateway";
import type { ClientInformation } from "../requests/call";
import { ClientAddresses } from "./client-addresses";
import { PoolMember } from "./pool-member";

const HOST = "127.0.0.1";
const policy = { kind: "ports", listener: "PLAINTEXT", own: { host: HOST, port: 1_000 } } as const;
/** Accepts connections and never responds, like the gateway of a machine that is suspended. */
const other = createServer((socket) => socket.on("error", () => undefined));
let otherPort: number;
let member: PoolMember | undefined;

beforeEach(async () => {
  await once(other.listen(0, HOST), "listening");
  otherPort = (other.address() as AddressInfo).port;
});
afterEach(async () => {
  member?.stop();
  if (other.listening) await once(other.close(), "close");
});

type Named = Pick<ClientInformation, "softwareName">;
type State = { fenced?: boolean; inControlledShutdown?: boolean; broker?: State; third?: State };

/** Two brokers, this gateway (301), and another one in the given state. `broker` is the state of broker 2, and `third` that of a third gateway. */
function viewWith(state: State) {
  const node = (
    brokerId: number,
    role: string,
    port: number,
    { fenced = false, inControlledShutdown = false }: State = {},
  ) => [
    record("RegisterBrokerRecord", {
      brokerId,
      incarnationId: ZERO_UUID,
      brokerEpoch: 1,
      endPoints: [policy.listener, PAIRS_MARKER].map((name) => ({ name, host: HOST, port, securityProtocol: 0 })),
      rack: null,
      fenced,
      inControlledShutdown,
      logDirs: [],
    }),
    record("NodeRolesRecord", { nodeId: brokerId, roles: [role] }),
  ];
  const image = imageOf(
    [
      ...node(1, "broker", 1),
      ...node(2, "broker", 2, state.broker),
      ...node(301, "gateway", policy.own.port),
      ...node(302, "gateway", otherPort, state),
      ...node(303, "gateway", 2_000, state.third ?? { fenced: true }),
    ],
    { offset: 9, epoch: 1 },
  );
  return { image, addresses: new ClientAddresses(image, { nodeId: 301, pool: "", policyOf: () => policy }) };
}

/** Connects one client of each share. Returns the shares that are prompted, and those that use the other gateway. */
function changeOther(from: State, to: State, name: Named = { softwareName: "librdkafka" }) {
  const prompted: number[] = [];
  const gateway = {
    ...viewWith(from),
    context: { nodeId: 301 },
    clock: { monotonicMs: () => 0 },
    config: { boolean: () => false },
    redirects: { redirectOnce: ({ share }: ClientInformation) => prompted.push(share!) },
  };
  const origins = Array.from({ length: CLIENT_SHARES }, (_, share) => ({
    listener: policy.listener,
    targetNode: undefined,
    client: { port: share, share, carriesRecords: true, ...name },
  }));
  const usingOther = origins
    .filter((origin) =>
      viewWith({ third: from.third ?? fenced })
        .addresses.forClient(origin)
        .all()
        .some(({ nodeId, port }) => port === otherPort + nodeId),
    )
    .map(({ client }) => client.share);
  const connections = origins.map((data) => ({ closed: false, leave: () => undefined, data }));
  member = new PoolMember(gateway as unknown as Gateway, { connections }, [policy]);
  Object.assign(gateway, viewWith(to));
  member.follow();
  return { prompted, usingOther };
}

const fenced = { fenced: true };
it.each([
  ["alone", {}, fenced],
  ["after a broker", { broker: fenced }, { ...fenced, broker: fenced }],
  ["with a broker", {}, { ...fenced, broker: fenced }],
])("prompts exactly the clients of a gateway that is lost %s to request metadata", async (_, from, to) => {
  // With a third gateway, some clients do not use the lost one.
  const { prompted, usingOther } = changeOther({ ...from, third: {} }, { ...to, third: {} });
  await until("clients are prompted", () => prompted.length > 0);
  expect(prompted).toEqual(usingOther);
  expect(usingOther.length).toBeLessThan(CLIENT_SHARES);
});

it("moves no connection if only the brokers change, although addresses do", () => {
  jest.useFakeTimers();
  const first = viewWith({});
  const leave = jest.fn();
  const gateway = {
    ...first,
    context: { nodeId: 301, peers: { controller: () => ({ reportClientLoad: () => undefined }) } },
    clock: { monotonicMs: () => performance.now() },
    config: { boolean: () => true },
  };
  const connections = Array.from({ length: CLIENT_SHARES }, (_, share) => ({
    closed: false,
    leave,
    data: {
      listener: policy.listener,
      targetNode: 2,
      client: { port: 1, share, carriesRecords: true, softwareName: "java" },
    },
  })).filter(({ data }) => !first.addresses.isElsewhere(data));
  member = new PoolMember(gateway as unknown as Gateway, { connections }, [policy]);
  const removal = record("UnregisterBrokerRecord", { brokerId: 1, brokerEpoch: 1 });
  gateway.image = applyRecords(first.image, [removal], { offset: 10, epoch: 1 }).image;
  gateway.addresses = new ClientAddresses(gateway.image, { nodeId: 301, pool: "", policyOf: () => policy });
  member.follow();
  jest.advanceTimersByTime(60_000);
  jest.useRealTimers();
  expect(connections.some(({ data }) => gateway.addresses.isElsewhere(data))).toBe(true);
  expect(leave).not.toHaveBeenCalled();
});

it("rejects no request of kafkajs, which could drop its records", async () => {
  const { prompted } = changeOther({}, fenced, {});
  await quietPeriod(500);
  expect(prompted).toEqual([]);
});

it("rejects no request if the gateway was killed, because its clients have lost their connections", async () => {
  await once(other.close(), "close");
  const { prompted, usingOther } = changeOther({}, { fenced: true });
  await quietPeriod(100);
  expect(usingOther).not.toEqual([]);
  expect(prompted).toEqual([]);
});

it("rejects no request if the gateway stops, because it hands over its clients", async () => {
  const { prompted } = changeOther({}, { fenced: true, inControlledShutdown: true });
  await quietPeriod(500);
  expect(prompted).toEqual([]);
});

describe("when gateways join", () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  /** Connects one client of each share to broker 1 at this gateway, which is alone. */
  function connectClients(name: Named) {
    const moved = new Set<number>();
    const closed: number[] = [];
    const gateway = {
      ...viewWith(fenced),
      context: { nodeId: 301, peers: { controller: () => ({ reportClientLoad: () => undefined }) } },
      clock: { monotonicMs: () => performance.now() },
      config: { boolean: () => true },
      redirects: { redirectOnce: ({ share }: ClientInformation) => moved.add(share!) },
    };
    const connections = Array.from({ length: CLIENT_SHARES }, (_, share) => ({
      closed: false,
      leave: () => void (moved.add(share), closed.push(share)),
      data: { listener: policy.listener, targetNode: 1, client: { port: share, share, carriesRecords: true, ...name } },
    }));
    member = new PoolMember(gateway as unknown as Gateway, { connections }, [policy]);
    const change = (state: State) => {
      Object.assign(gateway, viewWith(state));
      member!.follow();
    };
    const elsewhere = () =>
      new Set(
        connections.filter(({ data }) => gateway.addresses.isElsewhere(data)).map(({ data }) => data.client.share),
      );
    return { moved, closed, change, elsewhere };
  }

  it("moves a Java client at once", () => {
    const { moved, change, elsewhere } = connectClients({ softwareName: "apache-kafka-java" });
    change({});
    jest.advanceTimersByTime(1_000);
    expect(moved.size).toBeGreaterThan(0);
    expect(moved).toEqual(elsewhere());
  });

  it.each([
    ["kafkajs", {}],
    ["librdkafka", { softwareName: "confluent-kafka-python" }],
  ])("moves %s only after the last gateway has joined, and closes no connection", (_, name) => {
    const { moved, closed, change, elsewhere } = connectClients(name);
    change({});
    jest.advanceTimersByTime(4_000);
    change({ third: {} });
    jest.advanceTimersByTime(4_900);
    expect(moved.size).toBe(0);
    jest.advanceTimersByTime(1_100);
    expect(moved.size).toBeGreaterThan(0);
    expect(moved).toEqual(elsewhere());
    expect(closed).toEqual([]);
  });
});
