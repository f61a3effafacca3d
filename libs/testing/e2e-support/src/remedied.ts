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
