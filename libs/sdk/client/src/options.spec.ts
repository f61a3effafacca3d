import type { ConsumerOptions, ProducerOptions } from "./api";
import { createAdmin, createConsumer, createProducer, deadLetters, startSchedule, text, typed } from "./index";
import { readOptions } from "./options";

const read = (options: object) =>
  readOptions("call", { bootstrap: ["a:1"], ...options } as ConsumerOptions & ProducerOptions);

it("takes Kafka's words, and numbers as digits", () => {
  expect(
    read({ acks: "all", isolation: "READ_COMMITTED", compression: "ZSTD", timeoutMs: "30000", idempotent: "false" }),
  ).toMatchObject({ acks: -1, isolation: "read_committed", compression: "zstd", timeoutMs: 30_000, idempotent: false });
  expect(read({ bootstrap: "a:1, b:2" }).bootstrap).toEqual(["a:1", " b:2"]);
});

it("takes the names that other clients and Kafka's configuration have, where ours is absent", () => {
  const options = { brokers: ["a:1"], "group.id": "g", "auto.offset.reset": "earliest" };
  expect(readOptions("call", options as never)).toMatchObject({
    bootstrap: ["a:1"],
    groupId: "g",
    offsetReset: "earliest",
  });
});

it("drops undefined options", () => {
  expect(read({ clientId: undefined, extra: undefined })).toEqual({ bootstrap: ["a:1"] });
});

it.each([
  [{ acks: 2 }, "acks: expected -1 (or all), 0, 1"],
  [{ timeoutMs: NaN }, "timeoutMs: expected a number of milliseconds, at least 1"],
  [{ offsetReset: "first" }, 'offsetReset: expected "earliest", "latest", "none", not "first"'],
  [{ onAssigned: "log" }, "onAssigned: expected a function"],
  [{ bootstrap: undefined }, "bootstrap: no address of the cluster"],
])("refuses %j when the client is created", (options, message) => {
  expect(() => read(options)).toThrow(message);
});

it("a trace function that throws does not keep requests from being sent", () => {
  const warn = jest.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const { traceparent } = read({
    traceparent: () => {
      throw new Error("no context");
    },
  });
  expect([traceparent!(), traceparent!()]).toEqual([undefined, undefined]);
  expect(warn).toHaveBeenCalledTimes(1);
  warn.mockRestore();
});

it("takes logins and certificates as other clients have them, and shows no secret when it cannot", () => {
  const login = { username: "alice", password: "secret" };
  const cert = Buffer.from("-----BEGIN CERTIFICATE-----");
  const options = {
    ssl: { cert, ca: [cert], servername: "kafka" },
    sasl: { mechanism: "scram-sha-512", ...login },
  };
  expect(read(options)).toMatchObject({
    tls: { cert: cert.toString(), ca: [cert.toString()], serverName: "kafka" },
    sasl: { mechanism: "SCRAM-SHA-512", ...login },
  });
  expect(() => read({ sasl: "alice:secret" })).toThrow(/^sasl: expected .*, not this$/);
  expect(() => read({ sasl: { mechanism: "GSSAPI", ...login } })).toThrow(/with PLAIN, SCRAM/);
});

it("takes Kafka's and kafkajs's words for times, sizes and where to start", () => {
  const options = { "linger.ms": "20", sessionTimeout: 6_000, fromBeginning: true, readUncommitted: false };
  expect(read(options)).toMatchObject({
    lingerMs: 20,
    sessionTimeoutMs: 6_000,
    offsetReset: "earliest",
    isolation: "read_committed",
  });
  expect(read({ "security.protocol": "SSL", ssl: true })).toMatchObject({ tls: true });
});

it.each([
  [{ "security.protocol": "sasl_ssl" }, "SASL_SSL needs the options tls and sasl"],
  [{ "sasl.password": "secret" }, "sasl.password is not an option; optionsFromProperties converts it to tls and sasl"],
  [{ fromBeginning: "yes" }, "fromBeginning: expected true or false"],
])("does not pass over %j", (options, message) => {
  expect(() => read(options)).toThrow(message);
});

describe("an unknown option is rejected with its remedy", () => {
  const bootstrap = ["a:1"];
  const consumer = (options: object) => createConsumer({ bootstrap, ...options });
  const producer = (options: object) => createProducer({ bootstrap, ...options });
  const schedule = { bootstrap, topic: "t", name: "n", cron: "0 8 * * *" };

  it.each<[string, () => unknown]>([
    ["createConsumer: isolationLevel is not an option; use isolation", () => consumer({ isolationLevel: 1 })],
    ["groupid is not an option; use groupId", () => consumer({ groupid: "g" })],
    ["enable.auto.commit is not an option; each and for await commit", () => consumer({ "enable.auto.commit": true })],
    ["tls: minVersion is not an option; use protocols", () => consumer({ tls: { minVersion: "TLSv1.3" } })],
    ["subscribe: from is not an option", () => consumer({ groupId: "g" }).subscribe({ topic: "t", from: 0 } as never)],
    ["each: concurency is not an option; did you mean", () => consumer({}).each(jest.fn(), { concurency: 2 } as never)],
    ["transactional.id is not an option; use createTransactionalProducer", () => producer({ "transactional.id": "t" })],
    ["delay is not an option; use delayMs", () => producer({}).send({ topic: "t", value: "v", delay: 1 } as never)],
    ["acks is not an option", () => producer({}).send({ topic: "t", acks: 0, messages: [{ value: "v" }] } as never)],
    [
      "createTopic: numPartitions is not an option; use partitions",
      () => createAdmin({ bootstrap }).createTopic({ name: "t", numPartitions: 3 } as never),
    ],
    [
      "alterConfigs: dryRun is not an option; the options are validateOnly, ignorePolicies",
      () => createAdmin({ bootstrap }).alterConfigs({ type: "topic", name: "t" }, {}, { dryRun: true } as never),
    ],
    ["startSchedule: tz is not an option; use timeZone", () => startSchedule({ ...schedule, tz: "UTC" } as never)],
    ["deadLetters: topics is not an option; did you mean topic?", () => deadLetters({ topics: [] } as never)],
    ["typed: values is not an option; did you mean value?", () => typed({ values: text } as never, jest.fn())],
  ])("%s", async (message, call) => {
    await expect(Promise.try(call)).rejects.toThrow(message);
  });

  it("unless it belongs to another client that shares the object", async () => {
    const shared = { bootstrap, groupId: "g", "linger.ms": 5 };
    const clients = [createProducer(shared), createConsumer(shared), createAdmin(shared)];
    await expect(Promise.all(clients.map((client) => client.close()))).resolves.toHaveLength(3);
  });
});

it("reads getters, methods and inherited fields, also in tls and sasl, and runs no getter of the program's own", () => {
  class Tls {
    get rejectUnauthorized() {
      return false;
    }
    get ca() {
      return "ca.pem";
    }
  }
  class Sasl {
    readonly #token = "secret";
    readonly mechanism = "OAUTHBEARER";
    readonly extensions = Object.create({ tenant: "a" }) as object;
    token() {
      return this.#token;
    }
  }
  class Options {
    readonly tls = new Tls();
    readonly sasl = new Sasl();
    #assigned = 0;
    get assigned() {
      return this.#assigned;
    }
    get bootstrap() {
      return ["a:1"];
    }
    get "isolation.level"() {
      return "READ_COMMITTED";
    }
    get databaseUrl() {
      throw new Error("DATABASE_URL is not set");
    }
    onAssigned() {
      this.#assigned++;
    }
  }
  const given = new Options();
  const options = readOptions("call", given as unknown as ConsumerOptions);
  expect(options).toMatchObject({
    bootstrap: ["a:1"],
    isolation: "read_committed",
    tls: { rejectUnauthorized: false, ca: ["ca.pem"] },
    sasl: { extensions: { tenant: "a" } },
  });
  options.onAssigned!([], 1);
  expect([given.assigned, (options.sasl as Sasl).token()]).toEqual([1, "secret"]);
  expect(() => readOptions("call", Object.create({ bootstrap: ["a:1"], acks: 2 }) as object)).toThrow("acks: expected");
});
