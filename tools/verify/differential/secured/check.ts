// A line of the table of permissions: a request, and the permissions that matter for it.
import { type Scenario, scenario } from "../scenarios/scenario";
import type { Stage } from "../stage";
import { combinations, grant, type Right, stageWith } from "./rights";

export interface Check {
  readonly key: number;
  readonly label: string;
  readonly needs: readonly Right[];
  /** `turn` differs for each combination of permissions, for names that have to be new. Undefined skips the version. */
  readonly body: (version: number, turn: number) => object | undefined;
  /** Versions to send; all by default. */
  readonly from?: number;
  readonly to?: number;
  readonly waitMs?: number;
  /** More combinations of permissions, by name. */
  readonly also?: Readonly<Record<string, readonly Right[]>>;
}

const combinationsOf = ({ needs, also = {} }: Check) => [
  ...Object.entries(also).map(([label, rights]) => ({ label, rights })),
  ...combinations(needs),
];

/** Sends each request as users with each relevant combination of permissions. `prepare` creates what the requests are about. */
export const checks = (name: string, prepare: (stage: Stage) => Promise<readonly Check[]>): Scenario =>
  scenario(name, async (stage) => {
    const list = (await prepare(stage)).map((check) => ({ check, combinations: combinationsOf(check) }));
    await grant(
      stage,
      list.flatMap((each) => each.combinations.map(({ rights }) => rights)),
    );
    for (const { check, combinations: all } of list) {
      for (const [turn, { label, rights }] of all.entries()) {
        const user = stageWith(stage, rights);
        await user.each(check.key, `${check.label}: ${label}`, (version: number) => check.body(version, turn), check);
        user.close();
      }
    }
  });
