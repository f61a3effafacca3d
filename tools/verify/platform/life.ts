import type { SeededRandom } from "@moldau/base";
import type { Checks } from "./checks";
import type { Cluster } from "./cluster";
import type { Installation } from "./installation";
import type { Output } from "./outputs";
import type { Partner } from "./partner";
import type { Shop } from "./shop";
import type { Traffic } from "./traffic";

/** What the events of one run share. */
export interface Life {
  readonly shop: Shop;
  readonly partner: Partner;
  readonly traffic: Traffic;
  readonly checks: Checks;
  readonly random: SeededRandom;
  /** The package under test. */
  readonly newest: Installation;
  /** The failover leaves it for the failback, with the ids of the clicks that only it has. */
  lost?: { readonly cluster: Cluster; readonly clicks: readonly unknown[] };
}

export interface LifeEvent {
  /** The outputs in which this event may repeat rows. */
  readonly replays?: readonly Output[];
  happen(life: Life): Promise<unknown>;
}

/** A job also runs again if its partition's leader changes or its worker loses the connection; see docs/guides/queues.md. */
export const JOBS: readonly Output[] = ["receipts", "letters"];

export function shuffled<T>(values: readonly T[], random: SeededRandom): T[] {
  const rest = [...values];
  return values.map(() => rest.splice(random.below(rest.length), 1)[0]!);
}
