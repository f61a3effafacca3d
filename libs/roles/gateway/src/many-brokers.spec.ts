import { SeededRandom } from "@moldau/base";
import { FetchSessions } from "@moldau/fetch";
import { applyRecords, type MetadataImage, PAIRS_MARKER, portOffsetMarker, record } from "@moldau/metadata";
import { ApiKey, readMetadataResponse, writeMetadataRequest, writeMetadataResponse } from "@moldau/protocol";
import { advertise, type AdvertisedNode, CLIENT_SHARES } from "./advertise";
import { encodedTopicsFor } from "./encoded-topics";
import { type Call, encodeResponse } from "./requests/call";
import { image, read, startGateway, topicId } from "./testing/one-gateway";

const random = new SeededRandom(1);

describe("addresses", () => {
  const node = (nodeId: number, role: string, rack: string | null, ...names: string[]): AdvertisedNode => ({
    nodeId,
    roles: [role],
    rack,
    fenced: false,
    inControlledShutdown: false,
    endpoints: new Map(names.map((name) => [name, { host: `${rack}-${nodeId}`, port: 9092 }])),
  });
  const gateway = (id: number, rack: string) => node(id, "gateway", rack, "L", PAIRS_MARKER);
  const broker = node(57_001, "broker", "a", portOffsetMarker(8));
  const addresses = (...nodes: AdvertisedNode[]) => {
    const ofShares = Array.from({ length: CLIENT_SHARES }, (_, share) =>
      advertise(nodes, { kind: "ports", listener: "L", own: { host: "own", port: 1 }, share }).all(),
    );
    return [...new Set(ofShares.flat().map(({ host, port }) => `${host}:${port}`))].sort();
  };

  it("are at the gateways of the broker's rack, at the broker's port offset", () => {
    expect(addresses(broker, gateway(1, "a"), gateway(2, "a"), gateway(3, "b"))).toEqual(["a-1:9100", "a-2:9100"]);
  });

  it.each(["fenced", "inControlledShutdown"])("are at all others if the rack's gateway is %s", (state) => {
    const lost = { ...gateway(1, "a"), [state]: true };
    expect(addresses(broker, lost, gateway(2, "b"), gateway(3, "c"))).toEqual(["b-2:9100", "c-3:9100"]);
  });
});

it("there are fetch session slots for each broker, which abandoned sessions do not fill", () => {
  const sizeAfter = (intervalMs: number) => {
    const sessions = new FetchSessions(
      { slots: 2, evictionMs: 1000 },
      () => random.next(),
      () => 10,
    );
    const request = { sessionId: 0, sessionEpoch: 0, wanted: [], forgotten: [], usesTopicIds: true };
    for (let i = 0; i < 30; i++) sessions.resolve(request, i * intervalMs);
    return sessions.size;
  };
  expect([sizeAfter(1), sizeAfter(1000)]).toEqual([20, 2]);
});

describe("Metadata", () => {
  const callOf = (version: number) => ({ apiKey: ApiKey.Metadata, version, correlationId: 7, listener: "L" }) as Call;
  const topic = { errorCode: 0, name: "t", isInternal: false, partitions: [] };
  const after = (known: MetadataImage, change: Parameters<typeof applyRecords>[1]) =>
    applyRecords(known, change, { offset: known.offset + 1, epoch: 2 }).image;
  const moved = [record("PartitionChangeRecord", { topicId, partitionId: 0, leader: -1 })];

  it("has the codec's bytes in every version", () => {
    const rest = { brokers: [{ nodeId: 1, host: "h", port: 1 }], controllerId: 1, clusterId: "c" };
    for (let version = 0; version <= 13; version++) {
      const call = callOf(version);
      const encoded = encodedTopicsFor(call, image());
      for (const length of [0, 1, 127, 300]) {
        const topics = Array.from({ length }, () => topic);
        const [joined] = encoded.response(
          call,
          rest,
          topics.map((each) => encoded.encode(each)),
        );
        expect(Buffer.concat(encodeResponse(call, writeMetadataResponse, { topics, ...rest })).equals(joined!)).toBe(
          true,
        );
      }
    }
  });

  it("encodes only the topics that have changed, or on which the client has other permissions", () => {
    const encodings = (known: MetadataImage, operations = 0) => {
      const describe = jest.fn(() => topic);
      for (const each of known.topicsById.values()) encodedTopicsFor(callOf(12), known).of(each, operations, describe);
      return describe.mock.calls.length;
    };
    const first = image();
    expect([encodings(first), encodings(first), encodings(after(first, moved)), encodings(first, 8)]).toEqual([
      2, 0, 1, 2,
    ]);
  });

  it("shows new leaders and offline replicas", async () => {
    const partitionIn = async (known: MetadataImage) => {
      const send = startGateway({}, undefined, undefined, known);
      const response = await send(ApiKey.Metadata, 12, (writer) =>
        writeMetadataRequest(writer, { topics: [{ name: "t" }] }, 12),
      );
      return read(response, true, readMetadataResponse, 12).topics[0]!.partitions[0];
    };
    const first = image();
    expect(await partitionIn(first)).toMatchObject({ leaderId: 1, offlineReplicas: [] });
    expect(await partitionIn(after(first, moved))).toMatchObject({ leaderId: -1 });
    const gone = [record("UnregisterBrokerRecord", { brokerId: 1, brokerEpoch: 5 })];
    expect(await partitionIn(after(first, gone))).toMatchObject({ offlineReplicas: [1] });
  });
});
