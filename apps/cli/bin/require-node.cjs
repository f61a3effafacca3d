// Exits on a version of Node that is too old, which would otherwise fail later with a syntax error or a missing function.
"use strict";
const required = require("../../../package.json").engines.node.replace(">=", "");

if (process.versions.node.localeCompare(required, "en", { numeric: true }) < 0) {
  console.error(`Moldau needs Node ${required} or newer, but ${process.execPath} is version ${process.versions.node}.`);
  process.exit(2);
}
