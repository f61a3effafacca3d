// The specs of `npm run test:long`, as regular expressions for their paths. `npm test` without arguments omits them,
// so that it stays under ten minutes.
export const longSpecs = [
  // They start programs many times.
  "/apps/standalone/",
  "/apps/(backup|connect|rest|sql|streams)-e2e/",
  // They check the repository's own tools.
  "/tools/(build|generate|measure|verify)/",
  // They make thousands of seeded runs, or repeat other specs under the rules of another file system.
  "[/.](model|crash|simulation|random-run|read-budget|round-trip|windows|macos|same-over-tls)\\.spec\\.ts$",
];
