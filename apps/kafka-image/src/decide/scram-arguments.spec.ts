import { scramChangeOf } from "./scram-arguments";

const call = (config: string, server = "--zookeeper=zk:2181") =>
  scramChangeOf([server, "--alter", "--add-config", config, "--entity-type", "users", "--entity-name", "ada"]);

test("one call sets both mechanisms, and passwords may have commas and equals signs", () => {
  expect(call("SCRAM-SHA-256=[iterations=8192,password=a=b,c],SCRAM-SHA-512=[password=d]")).toEqual({
    connect: "zk:2181",
    name: "ada",
    passwords: [
      { mechanism: "SCRAM-SHA-256", password: "a=b,c", iterations: 8192 },
      { mechanism: "SCRAM-SHA-512", password: "d", iterations: 4096 },
    ],
    remaining: undefined,
  });
  expect(() => call("SCRAM-SHA-256=[iterations=1,password=a]")).toThrow("iterations must be from 4096");
});

test("other changes are left to the tool", () => {
  expect(call("producer_byte_rate=1,SCRAM-SHA-512=[password=d]")?.remaining?.join(" ")).toBe(
    "--zookeeper zk:2181 --alter --user ada --add-config producer_byte_rate=1",
  );
  expect(call("producer_byte_rate=1")).toBeUndefined();
  expect(call("SCRAM-SHA-512=[password=d]", "--bootstrap-server=kafka:9092")).toBeUndefined();
});
