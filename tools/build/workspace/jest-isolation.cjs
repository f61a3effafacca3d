// Decides which specs need Jest's sandbox. The others share their worker's modules: see README.md.
const { readFileSync } = require("node:fs");
const { relative } = require("node:path");
const { longSpecs } = require("./long-specs.cjs");

/** The simulation replaces the clock and the timers, and the specs of tools run it. */
const sharingFolders = /^\/(apps|libs(?!\/testing\/simulation))\//;

const signsOfIsolation = [
  // Mocks, spies and fake timers.
  /\bjest\s*\.(?!fn\b|setTimeout\b)/,
  // Other changes to the state of the process.
  /\bglobalThis\b|\brequire\.cache\b|\.prototype\b|"@opentelemetry\//,
  /\bprocess\.(on|once|emit)\(|\bprocess\.env\S* = |\bdelete process\./,
  // A spec that needs fresh modules for another reason names it after this word.
  /@isolated\b/,
];

function isIsolated(specFile, rootDir) {
  const path = `/${relative(rootDir, specFile).replaceAll("\\", "/")}`;
  // Loading is a small part of a long spec, and many of them run commands that change the process.
  if (!sharingFolders.test(path) || longSpecs.some((pattern) => new RegExp(pattern).test(path))) return true;
  const source = readFileSync(specFile, "utf8");
  return signsOfIsolation.some((sign) => sign.test(source));
}

module.exports = { isIsolated };
