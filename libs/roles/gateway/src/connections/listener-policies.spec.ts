import { loadConfig } from "@moldau/config";
import { sharedListeners } from "./listener-policies";

function policies(advertise: string, map: string, listeners = "PLAINTEXT://:9092,SSL://:29092") {
  const given = { listeners, "ssl.keystore.location": "k", "moldau.advertise": advertise, "moldau.advertise.map": map };
  const warnings: string[] = [];
  const found = sharedListeners(loadConfig({ overrides: new Map(Object.entries(given)) }), (w) => warnings.push(w));
  return [...found.map(({ listener, kind }) => `${listener.name} ${kind}`), ...warnings];
}

it("serves the first listener and those of the map, and names the others", () => {
  expect(policies("self", "")).toEqual([]);
  expect(policies("ports", "ssl:sni")).toEqual(["PLAINTEXT ports", "SSL sni"]);
  expect(policies("sni", "", "SSL://:9093")).toEqual(["SSL sni"]);
  expect(policies("ports", "")).toEqual(["PLAINTEXT ports", expect.stringContaining("SSL is not opened")]);
  expect(() => policies("sni", "")).toThrow("moldau.advertise=sni needs TLS");
});

it("refuses a map that cannot work", () => {
  expect(() => policies("ports", "SSL:self")).toThrow("is not LISTENER:ports or LISTENER:sni");
  expect(() => policies("ports", "OTHER:sni")).toThrow("OTHER is not among the listeners");
  expect(() => policies("ports", "SSL:sni,SSL:ports")).toThrow("given twice");
  expect(() => policies("self", "SSL:sni")).toThrow("needs moldau.advertise=ports");
  expect(() => policies("sni", "PLAINTEXT:sni", "SSL://:1,PLAINTEXT://:2")).toThrow("sni needs TLS");
});
