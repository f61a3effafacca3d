import { startWhenClusterIsUp } from "./wait-for-cluster";

test("a start is repeated while the cluster is unreachable or not ready, and the wait is reported once", async () => {
  const reach = jest.fn().mockRejectedValueOnce(new Error("connection refused")).mockResolvedValue(undefined);
  const timeout = Object.assign(new Error("timed out"), { retriable: true });
  const start = jest.fn().mockRejectedValueOnce(timeout).mockResolvedValue("running");
  const report = jest.fn();
  expect(await startWhenClusterIsUp({ reach, start, report })).toBe("running");
  expect(start).toHaveBeenCalledTimes(2);
  expect(report.mock.calls).toEqual([["connection refused"]]);
});

test("an error that the user must correct ends the start", async () => {
  const start = () => Promise.reject(new Error("wrong password"));
  const steps = { reach: () => Promise.resolve(), start, report: jest.fn() };
  await expect(startWhenClusterIsUp(steps)).rejects.toThrow("wrong password");
});
