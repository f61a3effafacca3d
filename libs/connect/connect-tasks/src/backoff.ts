import { timerMs } from "@moldau/base";

/** The pause after `failures` consecutive failures. It doubles from `firstMs` to `maxMs`. */
export function backoffMs(failures: number, { firstMs, maxMs }: { firstMs: number; maxMs: number }): number {
  return timerMs(Math.min(firstMs * 2 ** (failures - 1), maxMs));
}
