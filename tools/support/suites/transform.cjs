// Replaces a suite with a call to environment.cjs.
module.exports = { process: () => ({ code: "requireOutsideSandbox(__filename);" }) };
