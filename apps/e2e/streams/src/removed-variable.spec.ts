import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { KafkaStreams } from "@moldau/streams";
import { startCluster } from "@moldau/testkit";
import { wordCount } from "./testing/fixture";

const env = { ...process.env, MOLDAU_COMPATIBILITY: "0.5" };
const message = /is set, but release 0\.8 has removed it.*CHANGELOG\.md/;

afterEach(() => jest.restoreAllMocks());

it.each([
  ["cli", ["topic", "list", "--bootstrap", "127.0.0.1:1"]],
  ["gateway", []],
  ["registry", []],
])("the program %s exits if the removed variable is set", (app, args) => {
  const program = join(__dirname, `../../../${app}/dist/${app}.cjs`);
  const { status, stderr } = spawnSync(process.execPath, [program, ...args], {
    env,
    encoding: "utf8",
    timeout: 30_000,
  });
  expect(stderr).toMatch(message);
  expect(status).toBeGreaterThan(0);
});

it("a streams application and a test cluster do not start if it is set", async () => {
  jest.replaceProperty(process, "env", env);
  expect(() => new KafkaStreams(wordCount("a"), { applicationId: "a", bootstrap: ["127.0.0.1:1"] })).toThrow(message);
  await expect(startCluster()).rejects.toThrow(message);
});
