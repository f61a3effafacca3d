import { connect, type Socket } from "node:net";
import { KafkaError } from "@moldau/base";
import { until } from "@moldau/e2e-support";
import {
  type ApiDescriptor,
  apis,
  ApiKey,
  Reader,
  readJoinGroupResponse,
  readResponseHeader,
  Writer,
  writeRequestHeader,
} from "@moldau/protocol";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Clients may send the next request before the answer to the last one: every request is answered, in order, or the connection is
// closed.

let cluster: TestCluster;
beforeAll(async () => (cluster = await startCluster()));
afterAll(() => cluster.stop());

interface Asked {
  api: ApiDescriptor;
  version: number;
  message: object;
}

/** A client that sends frames and collects answers, without any logic. */
class Raw {
  readonly socket: Socket;
  readonly answers: Buffer[] = [];
  closed = false;
  private rest = Buffer.alloc(0);
  /** The APIs of the requests, by correlation id. */
  private readonly sent: string[] = [];

  constructor(bootstrap: string) {
    const [host, port] = bootstrap.split(":") as [string, string];
    this.socket = connect({ host, port: Number(port) });
    this.socket.on("data", (chunk: Buffer) => {
      this.rest = Buffer.concat([this.rest, chunk]);
      while (this.rest.length >= 4 && this.rest.length >= 4 + this.rest.readInt32BE(0)) {
        const end = 4 + this.rest.readInt32BE(0);
        this.answers.push(this.rest.subarray(4, end));
        this.rest = this.rest.subarray(end);
      }
    });
    this.socket.on("error", () => undefined);
    this.socket.on("close", () => (this.closed = true));
  }

  /** Sends all requests in one write. */
  send(requests: readonly Asked[]): void {
    const frames = requests.map(({ api, version, message }) => {
      const writer = new Writer();
      const header = { apiKey: api.key, apiVersion: version, correlationId: this.sent.length, clientId: "raw" };
      this.sent.push(api.name);
      writeRequestHeader(writer, header);
      api.writeRequest(writer, message, version);
      const body = writer.toBytes();
      const length = Buffer.alloc(4);
      length.writeInt32BE(body.length);
      return Buffer.concat([length, body]);
    });
    this.socket.write(Buffer.concat(frames));
  }

  /** Waits for this many responses, or for the end of the connection. */
  async received(count: number): Promise<void> {
    const { sent, answers } = this;
    await until(
      () => `${sent[answers.length]} after ${sent[answers.length - 1]} gets its response`,
      () => answers.length >= count || this.closed,
    );
  }
}

const named = (name: string) => [...apis.values()].find((api) => api.name === name)!;

/** Fields that must differ from an empty message, so that the request is answered and does not disturb the others. */
const messages: Readonly<Record<string, object>> = {
  Produce: { acks: -1, timeoutMs: 30_000 },
  ApiVersions: { clientSoftwareName: "raw", clientSoftwareVersion: "1" },
  ListOffsets: { replicaId: -1 },
  DescribeAcls: { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 },
};

it("answers any two requests in order, or closes the connection", async () => {
  const asker = new Raw(cluster.bootstrap[0]!);
  const apiVersions = named("ApiVersions");
  asker.send([{ api: apiVersions, version: 3, message: messages["ApiVersions"]! }]);
  await asker.received(1);
  asker.socket.destroy();
  const reader = new Reader(asker.answers[0]!);
  readResponseHeader(reader, ApiKey.ApiVersions, 3);
  const { apiKeys } = apiVersions.readResponse(reader, 3) as { apiKeys: { apiKey: number; maxVersion: number }[] };
  const served = apiKeys.map(({ apiKey, maxVersion }): Asked => {
    const api = apis.get(apiKey)!;
    return { api, version: maxVersion, message: messages[api.name] ?? {} };
  });
  expect(served.length).toBeGreaterThan(50);

  const closing = new Set<string>();
  for (const first of served) {
    // first, a, first, b, first, c: covers each pair in both orders.
    let left = served.flatMap((second) => [first, second]);
    while (left.length > 0) {
      const client = new Raw(cluster.bootstrap[0]!);
      client.send(left);
      await client.received(left.length);
      client.answers.forEach((answer, i) => expect(answer.readInt32BE(0)).toBe(i));
      const at = client.answers.length;
      const unanswered = left[at];
      if (unanswered) closing.add(unanswered.api.name);
      client.socket.destroy();
      left = left.slice(at + 1);
    }
  }
  expect([...closing]).toEqual([]);
});

it("answers a member that sends two JoinGroup requests at once, and its later requests", async () => {
  const joinGroup = named("JoinGroup");
  const join = (memberId: string): Asked => ({
    api: joinGroup,
    version: 5,
    message: {
      groupId: "joins-twice",
      sessionTimeoutMs: 30_000,
      rebalanceTimeoutMs: 30_000,
      memberId,
      protocolType: "consumer",
      protocols: [{ name: "range", metadata: Buffer.alloc(0) }],
    },
  });
  const joined = (answer: Buffer) => {
    const reader = new Reader(answer);
    readResponseHeader(reader, ApiKey.JoinGroup, 5);
    return readJoinGroupResponse(reader, 5);
  };
  const client = new Raw(cluster.bootstrap[0]!);
  const ask = async (asked: Asked) => {
    client.send([asked]);
    await client.received(client.answers.length + 1);
    return joined(client.answers.at(-1)!);
  };
  // The first FindCoordinator creates the groups' topic, whose partitions then take a moment to load.
  client.send([{ api: named("FindCoordinator"), version: 3, message: { key: "joins-twice" } }]);
  await client.received(1);
  const { memberId } = await until("the coordinator assigns a member id", async () => {
    const answer = await ask(join(""));
    return answer.errorCode === KafkaError.MEMBER_ID_REQUIRED && answer;
  });
  const before = client.answers.length;
  const heartbeat = { groupId: "joins-twice", generationId: 1, memberId };
  client.send([join(memberId), join(memberId), { api: named("Heartbeat"), version: 3, message: heartbeat }]);
  await client.received(before + 3);
  const [first, second] = client.answers.slice(before).map((each, i) => (i < 2 ? joined(each) : undefined));
  expect([first?.errorCode, second?.errorCode, client.answers.length]).toEqual([0, 0, before + 3]);
  client.socket.destroy();
});
