// The specs of `npm run test:long`, as regular expressions for their paths. `npm test` without arguments omits them, so that it
// stays short. The exceptions keep an end-to-end spec of each product, and the comparisons with recorded results of Java.
exports.longSpecs = [
  // They start programs or clusters many times.
  "/apps/standalone/",
  "/apps/backup-e2e/src/(?!backup\\.spec)",
  "/apps/cluster-e2e/src/(idle-cluster|replica-comparison|testkit-processes)\\.spec",
  "/apps/connect-e2e/src/(?!worker\\.spec)",
  "/apps/mirror-e2e/src/(access|diverged-storage|groups|notes|one-writer|replaced-topics|restored-source|schemas|secrets|services|stale-coordinator|standby)\\.spec",
  "/apps/rest-e2e/src/(?!rest-proxy\\.spec)",
  "/apps/security-e2e/src/(tenant-life|topic-policies)\\.spec",
  "/apps/sql-e2e/src/(?!(queries|postgres)\\.spec)",
  "/apps/streams-e2e/src/(?!runtime\\.spec)",
  // They check the repository's own tools.
  "/tools/(build|generate|measure)/",
  "/tools/verify/(?!streams/|connect/transforms/)",
  // They make thousands of seeded runs, or repeat other specs under the rules of another file system.
  "/libs/testing/simulation/src/mirror/",
  "[/.](model|crash|simulation|count-work|directory-move|random-run|read-budget|round-trip|windows|macos|same-over-tls)\\.spec\\.ts$",
];
