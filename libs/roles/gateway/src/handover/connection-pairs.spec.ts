import type { ClientInformation } from "../requests/call";
import { handOverClients } from "./hand-over-clients";
import { Redirects } from "./redirects";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** The least time between two attempts of librdkafka to get any connection: half of `reconnect.backoff.ms`. */
const CONNECT_INTERVAL_MS = 50;
const clock = { monotonicMs: () => Date.now() };

interface ModelConnection {
  readonly label: string;
  readonly data: { client: ClientInformation; login: undefined };
  isUp: boolean;
  closed: boolean;
  leave(): void;
}

/** A gateway whose clients all have the same host and client id. */
class StoppingGateway {
  readonly redirects = new Redirects(clock);
  readonly open = new Set<ModelConnection>();
  isOver = false;

  async stop(): Promise<void> {
    const stopping = handOverClients({
      connections: () => [...this.open],
      listeners: (successor) => new Set(successor === "other address" ? ["L"] : []),
      redirects: this.redirects,
      clock,
      clientsMs: 3_000,
      deadlineMs: clock.monotonicMs() + 7_500,
    }).then(() => (this.isOver = true));
    await jest.advanceTimersByTimeAsync(8_000);
    await stopping;
  }

  connect(onClose: () => void): ModelConnection {
    const client = { port: 1, address: "host", softwareName: "librdkafka" };
    const connection: ModelConnection = {
      label: "L",
      data: { client, login: undefined },
      isUp: false,
      closed: false,
      leave: () => {
        if (!this.open.delete(connection)) return;
        connection.closed = true;
        this.redirects.disconnected(client);
        onClose();
      },
    };
    this.open.add(connection);
    const channel = { mute: () => undefined, leave: () => connection.leave() };
    void this.redirects
      .holdHandshake({ clientId: "rdkafka", client, listener: "L", channel })
      .then(() => (connection.isUp = true));
    return connection;
  }
}

/** When an idle librdkafka requests metadata, according to its debug log. */
type Trigger = "a lost connection, if another one is up" | "its next check, if a connection is up";

interface Behavior {
  trigger: Trigger;
  /** When its first check takes place. */
  phaseMs: number;
  /** Otherwise it waits for its next check. */
  reconnectsAtOnce: boolean;
}

function startIdleClient(gateway: StoppingGateway, { trigger, phaseMs, reconnectsAtOnce }: Behavior) {
  const state = { hasMoved: false };
  let connectedMs = 0;
  const own: ModelConnection[] = [];
  const open = () => own.filter(({ closed }) => !closed);
  const addresses = trigger === "its next check, if a connection is up" ? 1 : 2;
  const react = (event: Trigger, mayConnect: boolean) => {
    if (state.hasMoved || gateway.isOver) return;
    if (!open().some(({ isUp }) => isUp)) {
      if (!mayConnect || open().length === addresses) return;
      const backoffMs = connectedMs + CONNECT_INTERVAL_MS - Date.now();
      if (backoffMs > 0) setTimeout(() => react(event, true), backoffMs);
      else connect();
    } else if (event === trigger) {
      state.hasMoved = true;
      for (const connection of open()) connection.leave();
    }
  };
  // The client notices a closed connection a little later, so two that close together are both lost by then.
  const onClose = () => setTimeout(() => react("a lost connection, if another one is up", reconnectsAtOnce), 10);
  const connect = () => {
    connectedMs = Date.now();
    own.push(gateway.connect(onClose));
  };
  connect();
  setTimeout(() => setInterval(() => react("its next check, if a connection is up", true), 1_000), phaseMs - 1_000);
  return state;
}

describe.each<Trigger>(["a lost connection, if another one is up", "its next check, if a connection is up"])(
  "idle clients that request metadata at %s",
  (trigger) => {
    it.each([1, 2, 3, 20])("all move if %i of them share a host and a client id", async (count) => {
      const stuck: Behavior[] = [];
      for (let firstMs = 0; firstMs < 1_000; firstMs += 70) {
        const gateway = new StoppingGateway();
        const behaviors = Array.from({ length: count }, (_, i) => ({
          trigger,
          phaseMs: 1_000 + ((firstMs + 370 * i) % 1_000),
          reconnectsAtOnce: (firstMs / 70 + i) % 2 === 0,
        }));
        const clients = behaviors.map((behavior) => startIdleClient(gateway, behavior));
        await jest.advanceTimersByTimeAsync(2_000);
        await gateway.stop();
        stuck.push(...behaviors.filter((_, i) => !clients[i]!.hasMoved));
        jest.clearAllTimers();
      }
      expect(stuck).toEqual([]);
    });
  },
);

it("does not delay a client that reopens its connections together, and closes one of them first", async () => {
  const gateway = new StoppingGateway();
  gateway.redirects.enter("some", new Set(["L"]));
  const connections = [gateway.connect(() => undefined), gateway.connect(() => undefined)];
  await jest.advanceTimersByTimeAsync(0);
  expect(connections.map(({ isUp }) => isUp)).toEqual([true, true]);
  await jest.advanceTimersToNextTimerAsync();
  expect(connections.map(({ closed }) => closed)).toEqual([true, false]);
});
