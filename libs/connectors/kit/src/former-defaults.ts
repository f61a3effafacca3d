import { type ConflictingDefault, usesFormerDefault } from "@moldau/base";
import type { Context } from "@moldau/connect";

/** Whether a connector has the former behavior. The worker adds `moldau.compatibility` for a connector of an earlier release. */
export function keepsFormerDefault(
  row: ConflictingDefault,
  { properties }: Pick<Context<unknown>, "properties">,
): boolean {
  return usesFormerDefault(row, process.env, properties["moldau.compatibility"]);
}
