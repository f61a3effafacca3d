// Exports the application's copy of @opentelemetry/api, an optional peer dependency, or null if it has none. The package
// ships this file outside dist, because from there Node would find the copy that the servers use.
try {
  module.exports = require("@opentelemetry/api");
} catch {
  module.exports = typeof __filename === "string" ? null : besideProgram();
}

/** A bundle that is an ES module cannot `require` a package that was left out of it. */
function besideProgram() {
  try {
    const program = process.getBuiltinModule("node:fs").realpathSync(process.argv[1]);
    return process.getBuiltinModule("node:module").createRequire(program)("@opentelemetry/api");
  } catch {
    return null;
  }
}
