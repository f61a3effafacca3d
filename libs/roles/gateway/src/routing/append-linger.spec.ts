import { AppendLinger } from "./append-linger";

function after(connectionCount: number): AppendLinger {
  const linger = new AppendLinger({ number: () => 5 });
  const connections = Array.from({ length: connectionCount }, () => ({}));
  for (let i = 0; i < 1_000; i++) linger.lingerMsOf(1, connections[i % connectionCount]!, i / 4);
  return linger;
}

it("appends linger only while many connections write to their broker", () => {
  expect(after(100).lingerMsOf(1, {}, 250)).toBe(5);
  expect(after(99).lingerMsOf(1, {}, 250)).toBe(0);
  expect(after(100).lingerMsOf(2, {}, 250)).toBe(0);
  expect(after(100).lingerMsOf(1, {}, 500)).toBe(0);
});
