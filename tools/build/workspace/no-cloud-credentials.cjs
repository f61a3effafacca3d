// Keeps tests away from the cloud credentials of the machine that runs them. On a cloud host, the end of AWS's credential chain
// returns the real credentials of that host. Loading this file protects the process and those that it starts.
const childProcess = require("node:child_process");
const net = require("node:net");
const { devNull } = require("node:os");

const NO_INSTANCE_ROLE = { AWS_EC2_METADATA_DISABLED: "true" };

const metadataAddresses = new net.BlockList();
metadataAddresses.addSubnet("169.254.0.0", 16, "ipv4");
metadataAddresses.addSubnet("fd00:ec2::", 32, "ipv6");

function isMetadataAddress(host) {
  const family = net.isIP(host);
  return family !== 0 && metadataAddresses.check(host, `ipv${family}`);
}

/** Removes AWS's variables, and turns off the sources that need none. */
function cleanEnvironment(env) {
  for (const name of Object.keys(env)) if (name.startsWith("AWS_")) delete env[name];
  Object.assign(env, NO_INSTANCE_ROLE, { AWS_CONFIG_FILE: devNull, AWS_SHARED_CREDENTIALS_FILE: devNull });
}

/** Makes connections to these hosts fail before a packet is sent. Returns the function that allows them again. */
function blockConnections(isBlocked) {
  const { connect } = net.Socket.prototype;
  net.Socket.prototype.connect = function (...args) {
    // net.connect passes its normalized arguments as an array.
    const [first, second] = Array.isArray(args[0]) ? args[0] : args;
    const host = typeof first === "object" ? first?.host : second;
    if (typeof host === "string" && isBlocked(host)) throw new Error(`a test must not connect to ${host}`);
    return connect.apply(this, args);
  };
  return () => (net.Socket.prototype.connect = connect);
}

/** Child processes inherit the clean environment, unless a test gives them their own. */
function disableInstanceRoleInChildren() {
  const { spawn } = childProcess.ChildProcess.prototype;
  childProcess.ChildProcess.prototype.spawn = function (options) {
    const others = options.envPairs.filter((pair) => !pair.startsWith("AWS_EC2_METADATA_DISABLED="));
    return spawn.call(this, { ...options, envPairs: [...others, "AWS_EC2_METADATA_DISABLED=true"] });
  };
  for (const name of ["spawnSync", "execFileSync", "execSync"]) {
    const original = childProcess[name];
    childProcess[name] = (...args) =>
      original(...args.map((each) => (each?.env ? { ...each, env: { ...each.env, ...NO_INSTANCE_ROLE } } : each)));
  }
}

cleanEnvironment(process.env);
blockConnections(isMetadataAddress);
disableInstanceRoleInChildren();

module.exports = { blockConnections, isMetadataAddress };
