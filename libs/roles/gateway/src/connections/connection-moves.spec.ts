import { ConnectionMoves, type MovableConnection } from "./connection-moves";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function setUp(clients: readonly string[]) {
  let here = new Set(["1 0", "2 0"]);
  const left: string[] = [];
  const connections: MovableConnection[] = clients.map((address, i) => ({
    address,
    connection: { closed: false, leave: () => void left.push(`${address} #${i}`) },
  }));
  const moves = new ConnectionMoves({ connections: () => connections, addressesHere: () => here });
  moves.follow();
  return {
    moves,
    left,
    connections,
    advertise(...addresses: string[]) {
      here = new Set(addresses);
      moves.follow();
    },
  };
}

it("lets only the clients leave whose address another gateway has now", () => {
  const { left, advertise } = setUp(["1 0", "2 0", "2 0", "9 0"]);
  jest.runAllTimers();
  expect(left).toEqual([]);
  advertise("1 0", "3 0");
  jest.runAllTimers();
  expect(left.sort()).toEqual(["2 0 #1", "2 0 #2"]);
});

it("moves clients to a second new gateway while those of the first still wait", () => {
  const { left, advertise } = setUp(Array.from({ length: 1_000 }, (_, i) => `${1 + (i % 2)} 0`));
  advertise("2 0");
  jest.advanceTimersByTime(100);
  advertise();
  jest.advanceTimersByTime(100);
  expect(left.at(-1)).toMatch(/^2 0/);
  jest.advanceTimersByTime(900);
  expect(left).toHaveLength(1_000);
});

it("spreads them over a second, and moves none once the gateway stops", () => {
  const { moves, left, advertise } = setUp(Array.from({ length: 2_000 }, (_, i) => `${1 + (i % 2)} 0`));
  advertise("2 0");
  jest.advanceTimersByTime(500);
  expect(left).toHaveLength(500);
  moves.stop();
  advertise();
  jest.runAllTimers();
  expect(left).toHaveLength(500);
});
