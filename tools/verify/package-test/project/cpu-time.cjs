// Loaded before a program: writes its CPU time, in ms, to the file cpu-time when it ends.
const { writeFileSync } = require("node:fs");

process.on("exit", () => {
  const { user, system } = process.cpuUsage();
  writeFileSync("cpu-time", String((user + system) / 1000));
});
