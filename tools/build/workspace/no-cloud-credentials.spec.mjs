import { execFile, execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer, get } from "node:http";
import { connect } from "node:net";
import { promisify } from "node:util";
import { blockConnections, isMetadataAddress } from "./no-cloud-credentials.cjs";

it("recognizes the addresses of metadata services", () => {
  const metadata = ["169.254.169.254", "169.254.170.2", "::ffff:169.254.170.23", "fd00:ec2::254"];
  expect([...metadata, "127.0.0.1", "::1", "localhost"].filter(isMetadataAddress)).toEqual(metadata);
});

it("blocks connections to a host, however they are made", async () => {
  const server = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  const allow = blockConnections((host) => host === "127.0.0.1");
  try {
    expect(() => connect(port, "127.0.0.1")).toThrow("must not connect");
    expect(() => get(`http://127.0.0.1:${port}`)).toThrow("must not connect");
  } finally {
    allow();
    server.close();
  }
});

it("turns off the instance role in each test and in its child processes", async () => {
  const script = ["-p", "process.env.AWS_EC2_METADATA_DISABLED"];
  const values = [
    process.env.AWS_EC2_METADATA_DISABLED,
    (await promisify(execFile)(process.execPath, script, { env: {} })).stdout,
    spawnSync(process.execPath, script, { env: {} }).stdout,
    execFileSync(process.execPath, script, { env: {} }),
  ];
  expect(values.map((value) => String(value).trim())).toEqual(["true", "true", "true", "true"]);
});
