import type { Metrics } from "@moldau/telemetry";

/**
 * Registers gauges once for the brokers that share a process, and so its metrics. The gauges read all that is observed.
 * Returns a function that observes one more, and returns how to end that.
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
