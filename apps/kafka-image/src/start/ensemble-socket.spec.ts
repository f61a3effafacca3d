import { parseMessage } from "./ensemble-socket";

const from = { token: "a", nodeId: 1, cluster: { id: "id", address: "kafka:9092", isNew: false } };

test("an announcement and a query are read", () => {
  for (const message of [{ ensemble: ["zookeeper:2181"], from }, { ensemble: [] }]) {
    expect(parseMessage(JSON.stringify(message))).toEqual(message);
  }
});

test.each([
  null,
  { ensemble: "zookeeper" },
  { ensemble: [1] },
  { ensemble: [], from: null },
  { ensemble: [], from: { ...from, location: { networks: "a" } } },
  { ensemble: [], from: { ...from, nodeId: "1" } },
  { ensemble: [], from: { ...from, cluster: null } },
  { ensemble: [], from: { ...from, cluster: { id: "id", address: "a:1,b:2" } } },
])("%j is ignored", (message) => {
  expect(parseMessage(JSON.stringify(message))).toBeUndefined();
});
