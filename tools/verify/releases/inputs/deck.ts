// Spreads a list of inputs over consecutive seeds, so that a known number of seeds tries each of them.
import { SeededRandom } from "@moldau/base";

/** Always the same order. */
export function shuffled<T>(items: readonly T[]): T[] {
  const random = new SeededRandom(1);
  const placed = items.map((item) => ({ item, place: random.next() }));
  return placed.sort((a, b) => a.place - b.place).map(({ item }) => item);
}

/** Consecutive hands contain all items before one repeats. Each pass combines them differently. */
export function deal<T>(items: readonly T[], { hand, size }: { hand: number; size: number }): T[] {
  const hands = Math.ceil(items.length / size);
  const pass = Math.floor(hand / hands);
  return Array.from({ length: size }, (_, column) => column * hands + ((hand + pass * column) % hands)).flatMap(
    (index) => items[index] ?? [],
  );
}
