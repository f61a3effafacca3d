import { loadConfig } from "@moldau/config";
import { siblingSettings } from "./sibling-nodes";

const configOf = (settings: Record<string, string>) =>
  loadConfig({ overrides: new Map(Object.entries({ "controller.quorum.voters": "1@a:19092", ...settings })) });

it("derives ids, ports and directories from the node of the file", () => {
  const config = configOf({
    "node.id": "1",
    "moldau.node.port.offset": "5",
    "process.roles": "controller,broker,coordinator,gateway",
    listeners: "PLAINTEXT://0.0.0.0:9092,RPC://[::1]:19092",
    "advertised.listeners": "PLAINTEXT://a:9092,RPC://a:19092",
    "log.dirs": "/data/1,/data/2",
    "moldau.admin.listener": "127.0.0.1:9644",
    "moldau.log.file": "/var/log/moldau.log",
  });
  expect(Object.fromEntries(siblingSettings(config, 2))).toEqual({
    "node.id": "2001",
    "moldau.node.port.offset": "7",
    "process.roles": "broker,coordinator,gateway",
    listeners: "PLAINTEXT://0.0.0.0:9292,RPC://[::1]:19292",
    "advertised.listeners": "PLAINTEXT://a:9292,RPC://a:19292",
    "log.dirs": "/data/1/nodes/2001,/data/2/nodes/2001",
    "moldau.admin.listener": "127.0.0.1:9844",
    "moldau.log.file": "/var/log/moldau-2001.log",
  });
});

it("leaves out the controllers' listener of a file of Kafka", () => {
  const config = configOf({
    "node.id": "4",
    "process.roles": "broker,controller",
    listeners: "PLAINTEXT://:9092,CONTROLLER://:9093",
    "controller.listener.names": "CONTROLLER",
    "log.dirs": "/data",
  });
  expect(Object.fromEntries(siblingSettings(config, 1))).toMatchObject({
    "process.roles": "broker",
    listeners: "PLAINTEXT://:9192",
  });
});

it.each([
  [{ "process.roles": "controller" }, /only one controller/],
  [{ "process.roles": "gateway", "moldau.advertise": "ports" }, /a separate configuration file with different ports/],
])("refuses %j", (settings, message) => {
  expect(() => siblingSettings(configOf({ "node.id": "1", ...settings }), 1)).toThrow(message);
});
