import * as fc from "fast-check";
import { MemoryBudget, type MemoryHolder } from "./memory-budget";

const READ = 64 * 1024;

/** Sends one request after the other as a connection does: one read at a time, while the budget allows it. */
class Sender implements MemoryHolder {
  heldBytes = 0;
  waits = false;
  done = 0;

  constructor(
    private readonly budget: MemoryBudget,
    private readonly requestBytes: number,
  ) {}

  onRoom(): void {
    this.waits = false;
  }

  step(): void {
    if (this.waits) return;
    const held = Math.min(this.requestBytes, this.heldBytes + READ);
    this.budget.hold(this, held);
    if (held === this.requestBytes) {
      this.done++;
      this.budget.hold(this, 0);
    }
    this.waits = !this.budget.mayRead(this, this.heldBytes === 0 ? 0 : this.requestBytes);
  }
}

it("requests that fill the budget together all complete; they exceed it by one request and one read of each", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 30 * READ }), { minLength: 1, maxLength: 20 }),
      fc.integer({ min: READ, max: 60 * READ }),
      fc.iterator(fc.nat(), { minLength: Infinity }),
      (lengths, maxBytes, turns) => {
        const budget = new MemoryBudget(maxBytes);
        const senders = lengths.map((length) => new Sender(budget, length));
        let most = 0;
        for (let i = 0; i < 50_000 && senders.some(({ done }) => done < 2); i++) {
          senders[(turns.next().value as number) % senders.length]!.step();
          most = Math.max(most, budget.usedBytes);
          if (i % 100 === 0) budget.wake();
        }
        expect(senders.filter(({ done }) => done < 2)).toEqual([]);
        expect(most).toBeLessThanOrEqual(maxBytes + 30 * READ + 2 * READ * senders.length);
      },
    ),
    { numRuns: 50 },
  );
});

it("bounds the memory that is allocated for announced bytes", () => {
  const budget = new MemoryBudget(1_000_000);
  let taken = 0;
  while (budget.reserveAhead(2 ** 21)) taken++;
  expect(taken).toBe(16);
  budget.releaseAhead(2 ** 21);
  expect(budget.reserveAhead(2 ** 21)).toBe(true);
});
