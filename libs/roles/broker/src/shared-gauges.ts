import type { Metrics } from "@moldau/telemetry";

/**
 * Registers gauges only once, because brokers in the same process share one metrics registry. Each broker calls the returned
 * function to add itself to the set that the gauges read. That call returns a function that removes the broker again.
 */
export function sharedGauges<T>(
  register: (metrics: Metrics, all: ReadonlySet<T>) => void,
): (metrics: Metrics, one: T) => () => void {
  const observed = new WeakMap<Metrics, Set<T>>();
  return (metrics, one) => {
    const known = observed.get(metrics);
    const all = known ?? new Set<T>();
    all.add(one);
    if (known === undefined) {
      observed.set(metrics, all);
      register(metrics, all);
    }
    return () => void all.delete(one);
  };
}
