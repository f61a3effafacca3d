// The specs of `npm run test:long`, as regular expressions for their paths. `npm test` without arguments omits them, so that it
// stays short. The exceptions keep an end-to-end spec of each product, and the comparisons with recorded results of Java.
exports.longSpecs = [
  // They start programs or clusters many times.
  "/apps/standalone/",
  "/apps/test-cluster/",
  "/apps/e2e/backup/src/(?!backup\\.spec)",
  "/apps/e2e/cluster/src/(idle-cluster|replica-comparison|rewound-groups|testkit-external|testkit-processes)\\.spec",
  "/apps/e2e/client/src/client-schedules\\.spec",
  "/apps/e2e/connect/src/(?!worker\\.spec)",
  "/apps/e2e/mirror/src/(access|diverged-storage|groups|notes|one-writer|protected-topics|replaced-topics|restored-source|schemas|secrets|services|stale-coordinator|standby)\\.spec",
  "/apps/e2e/registry/src/tenants\\.spec",
  "/apps/e2e/rest/src/(?!rest-proxy\\.spec)",
  "/apps/e2e/security/src/(offer-life|schedule-access|tenant-life|topic-policies)\\.spec",
  "/apps/e2e/sql/src/(?!(queries|postgres)\\.spec)",
  "/apps/e2e/stored-data/src/secrets\\.spec",
  "/apps/e2e/streams/src/(?!runtime\\.spec)",
  // They check the repository's own tools.
  "/tools/(build|generate|measure)/",
  "/tools/verify/(?!streams/|connect/transforms/)",
  // They make thousands of seeded runs, or repeat other specs under the rules of another file system.
  "/libs/testing/simulation/src/mirror/",
  "[/.](model|crash|simulation|count-work|directory-move|random-run|read-budget|round-trip|windows|macos|same-over-tls)\\.spec\\.ts$",
];

/** Whether these arguments of Jest select no specs of their own, so that they mean those of `npm test`. */
exports.meansWholeRun = (args) => args.every((arg) => /^--(randomize$|seed=|shard=)/.test(arg));

/** The arguments with which Jest omits the long specs. */
exports.withoutLongSpecs = ["--testPathIgnorePatterns", "/node_modules/", "/dist/", ...exports.longSpecs];
