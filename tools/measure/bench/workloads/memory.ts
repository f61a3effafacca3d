import { memoryOf } from "../figures/meter";
import type { Bench, Outcome } from "./step";

/** Memory usage after all previous measurements. */
export function memoryNow({ system }: Bench): Promise<Outcome> {
  return Promise.resolve({ figures: { memoryMb: memoryOf(system) } });
}
