import { until } from "./waiting";

type Reported = { readonly id?: string | undefined; readonly message: string };

/**
 * The scenario of a problem in the catalog: waits until `observe` reports it, applies the remedy, and waits until it is gone.
 * The remedy gets the message, so that it can run the command that is printed there.
 */
export async function remedied(
  id: string,
  observe: () => Promise<readonly Reported[]> | readonly Reported[],
  remedy: (message: string) => unknown,
): Promise<void> {
  let seen: readonly Reported[] = [];
  const find = async () => (seen = await observe()).find((each) => each.id === id);
  const { message } = await until(() => `${id} appears in ${JSON.stringify(seen)}`, find);
  await remedy(message);
  await until(
    () => `${id} has left ${JSON.stringify(seen)}`,
    async () => !(await find()),
  );
}

type Incident = { readonly key: string; readonly message: string; readonly repair: string };
type Workload = { readonly name: string; readonly incidents: readonly (Incident & { isAcknowledged?: boolean })[] };

/** For `remedied`: observes the open incidents of the workloads whose names include `name`. A message ends with its repair. */
export function openIncidents(
  admin: { describeWorkloads(): Promise<{ readonly workloads: readonly Workload[] } | undefined> },
  name: string,
): () => Promise<Reported[]> {
  return async () =>
    (await admin.describeWorkloads())!.workloads
      .flatMap((each) => (each.name.includes(name) ? each.incidents : []))
      .filter(({ isAcknowledged }) => !isAcknowledged)
      .map(({ key, message, repair }) => ({ id: key.split(":")[0], message: `${message} ${repair}` }));
}

/**
 * The settings that a message advises, in their order, as a reader would understand `set KEY=VALUE`, `set KEY to VALUE`,
 * `set KEY` for a boolean, and `… and KEY=VALUE`. Each element is one alternative.
 */
export function advisedSettings(message: string): Record<string, string>[] {
  const setting = String.raw`([a-z]+(?:\.\w+)+)(?:(?:=| to )(\w+(?:[.-]\w+)*))?`;
  const advice = new RegExp(String.raw`(?:\b[Ss]et |, or (?=\S+=))${setting}(?: and (?=\S+=)${setting})?`, "g");
  return Array.from(message.matchAll(advice), ([, key, value = "true", otherKey, otherValue]) => ({
    [key!]: value,
    ...(otherKey && { [otherKey]: otherValue! }),
  }));
}
