import { type FetchContext, FetchSessions } from "../fetch-sessions";
import { ScriptedGateway } from "../testing/scripted-gateway";

it("examines only the changed partitions of a session, but all of them after a response that a quota has emptied", () => {
  const gateway = new ScriptedGateway({
    limitBytes: 1_000_000,
    responseBytes: undefined,
    isLocal: false,
    isEncrypted: false,
  });
  const [first, second] = ["A", "B"].map((name) => Object.assign(gateway.connection(name), { positions: [0, 0] }));
  gateway.broker.append(0, 1_000);
  const limits = { minBytes: 1, maxBytes: 1_000, partitionMaxBytes: 1_000, maxWaitMs: 500 };
  for (const each of [first!, second!]) gateway.fetch(each, { ...limits, isolation: "uncommitted" });
  const { positions } = second!.client.consumer!;
  const sessions = new FetchSessions({ slots: 1, evictionMs: 1 }, () => 0);
  const wanted = [...positions.changed].map((partition) => positions.of(partition));
  let sessionEpoch = 0;
  function next(): FetchContext {
    const request = { sessionId: Math.min(1, sessionEpoch), wanted: sessionEpoch === 0 ? wanted : [], forgotten: [] };
    const session = sessions.resolve(
      { ...request, sessionEpoch: sessionEpoch++, usesTopicIds: true },
      0,
    ) as FetchContext;
    positions.changed.clear();
    expect(positions.seek(session)).toBe(true);
    return session;
  }
  next();
  next();
  const throttled = next();
  expect(positions.changed.size).toBe(0);
  throttled.emptyAnswer();
  next();
  expect(positions.changed.size).toBe(2);
});
