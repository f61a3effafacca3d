// The dependency rules of ARCHITECTURE.md. ESLint holds the code to packages.json, and these rules hold packages.json.

const BELOW_ROLES = ["L0", "L1", "L2", "L3"];

/** L0 to L4: base, wire, cores, drivers, roles. C: Kafka clients. A: apps. T: tests. */
const MAY_IMPORT = {
  L0: [],
  L1: ["L0", "L1"],
  L2: ["L0", "L1", "L2"],
  L3: BELOW_ROLES,
  L4: BELOW_ROLES,
  C: [...BELOW_ROLES, "C"],
  A: [...BELOW_ROLES, "L4", "C"],
  T: [...BELOW_ROLES, "L4", "C", "T"],
};

/** Directions within a layer, by path. */
const FORBIDDEN = [
  [/^libs\/admin\//, /^libs\/(services|sql|connect)\//],
  [/^libs\/sdk\//, /^libs\/(admin|services|streams|sql|connect|connectors)\//],
  [/^libs\/connectors\//, /^libs\/(services\/|connect\/connect-)/],
  // Roles can reach no other folders than these, so no role depends on a product indirectly either.
  [/^libs\/(wire|cores|formats|drivers|roles)\//, /^libs\/(streams|sql|connect|connectors)\//],
  [/^apps\/cli$/, /^libs\/roles\//],
];

/** Both packages are given as `{ path, layer }`. */
export function mayImport(from, to) {
  const isForbidden = FORBIDDEN.some(([source, target]) => source.test(from.path) && target.test(to.path));
  return MAY_IMPORT[from.layer].includes(to.layer) && !isForbidden;
}
