import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { planTopology } from "@moldau/host";
import { createTestTelemetry, writeStandard } from "@moldau/telemetry";
import { parseUpArguments } from "../up-options";
import { HttpServices } from "./http-services";
import { exposureWarning, planServices, type ServiceName } from "./plan-services";
import { ServicePort } from "./service-port";

jest.mock("@moldau/telemetry", () => ({
  ...jest.requireActual<object>("@moldau/telemetry"),
  writeStandard: jest.fn(),
}));

function planned(line: string): string {
  const options = parseUpArguments(line.split(" "))!;
  const { config } = planTopology(options).find(({ roles }) => roles.includes("gateway"))!;
  try {
    const { plans, omission } = planServices(options.http, {
      gateway: loadConfig({ overrides: config }),
      isSecure: false,
    });
    return plans.map(({ name, port }) => `${name}:${port}`).join(" ") || `none: ${omission ?? "as asked"}`;
  } catch (error) {
    return (error as Error).message;
  }
}

const logins = "-o listeners=SASL_PLAINTEXT://:9092 sasl.enabled.mechanisms=SCRAM-SHA-256";
const open = "--http-host 0.0.0.0 -o listeners=PLAINTEXT://:9092";

it.each([
  ["--split", /^registry:8081 rest:8082 sql:8088 connect:8083$/],
  ["--port 19092", /^registry:0 rest:0 sql:0 connect:0$/],
  ["-o listeners=PLAINTEXT://:19092", /^registry:0 rest:0 sql:0 connect:0$/],
  ["--no-registry --no-sql --no-connect --rest-port 80", /^rest:80$/],
  ["--no-registry --no-rest --no-sql --no-connect", /^none: as asked$/],
  [logins, /^none: .*schema registry, REST proxy, SQL server, Connect worker.*custom security.*moldau sql server/],
  [`--no-registry --no-rest --no-sql ${logins}`, /^none: .*\(Connect worker\).* FILE: moldau connect worker$/],
  [`--no-registry --no-rest --no-sql --no-connect ${logins}`, /^none: as asked$/],
  [`--rest-port 80 ${logins}`, /run moldau rest/],
  ["--http-host 0.0.0.0", /the cluster itself does not listen there/],
  ["--http-host 0.0.0.0 --no-registry --no-rest", /^none: .*other machines.* --sql-port, --connect-port$/],
  [open, /^registry:8081 rest:8082 sql:8088 connect:8083$/],
  [`${open} authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer`, /ACLs/],
])("plans %s", (line, expected) => {
  expect(planned(line)).toMatch(expected);
});

it("warns if SQL or Connect accept connections from other machines", () => {
  const warning = (host: string, ...names: ServiceName[]) =>
    exposureWarning(names.map((name) => ({ name, host, port: 0, isNamed: false })));
  expect(warning("0.0.0.0", "rest", "sql", "connect")).toMatch(
    /SQL server and the Connect worker .* --no-sql --no-connect$/,
  );
  expect(warning("0.0.0.0", "rest", "registry")).toBeUndefined();
  expect(warning("127.0.0.1", "sql")).toBeUndefined();
});

it("takes another port for a default one that is taken, but not for a named one", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const plan = { name: "rest", host: "127.0.0.1", port: (other.address() as AddressInfo).port } as const;
  const dataDir = mkdtempSync(join(tmpdir(), "moldau-http-"));
  mkdirSync(join(dataDir, "run"));
  const services = new HttpServices({
    dataDir,
    log: createTestTelemetry().log,
    bootstrap: async () => [],
    secure: undefined,
  });
  try {
    await expect(services.listen([{ ...plan, isNamed: true }])).rejects.toThrow(
      /is in use; choose one with --rest-port/,
    );
    await services.listen([{ ...plan, isNamed: false }]);
    expect(writeStandard).toHaveBeenCalledWith(2, expect.stringContaining(`note: port ${plan.port} is in use`));
    expect(readFileSync(join(dataDir, "run/rest.url"), "utf8")).toBe(`${services.urls.rest}\n`);
    await services.stop();
    expect(readdirSync(join(dataDir, "run"))).toEqual([]);
  } finally {
    other.close();
    rmSync(dataDir, { recursive: true });
  }
});

it("opens a service at the first request, and again after it has failed", async () => {
  let opened = 0;
  let fail!: (error: Error) => void;
  const onFailedStart = jest.fn();
  const port = new ServicePort({
    onProblem: () => undefined,
    onFailedStart,
    async open() {
      if (++opened === 1) throw new Error("not yet");
      const failed = new Promise<never>((_, reject) => (fail = reject));
      return { handle: (_, response) => void response.end(`${opened}`), failed, stop: async () => undefined };
    },
  });
  const url = `http://127.0.0.1:${await port.listen("127.0.0.1", 0)}`;
  const get = async () => (await fetch(url)).text();
  expect([opened, await get(), await get(), await get()]).toEqual([0, expect.stringContaining("not yet"), "2", "2"]);
  fail(new Error("gone"));
  expect(await get()).toBe("3");
  expect(onFailedStart.mock.calls).toEqual([[new Error("not yet")]]);
  await port.close();
});
