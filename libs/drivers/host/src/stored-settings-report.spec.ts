import { StoredSettingsReport } from "./stored-settings-report";

it("logs an overridden setting once for all nodes of a process, and again if it is overridden anew", () => {
  const warn = jest.fn();
  const report = new StoredSettingsReport({ warn });
  const config = { given: () => new Map([["min.insync.replicas", "2"]]) };
  const store = (value: string) => {
    const configs = (_type: number, name: string) => new Map(name === "" ? [["min.insync.replicas", value]] : []);
    for (const nodeId of [1, 2]) report.check({ nodeId, config, roles: [{ name: "broker" }] }, { configs });
    return [warn.mock.calls.length, report.warnings.length];
  };
  expect(["1", "1", "2", "1"].map(store)).toEqual([
    [1, 1],
    [1, 1],
    [1, 0],
    [2, 1],
  ]);
});
