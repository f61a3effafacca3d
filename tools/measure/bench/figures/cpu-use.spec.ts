import { cpuFigures } from "./cpu-use";

it("counts the collectors of both systems, and leaves out only a JVM's compilers", () => {
  const jvm = { name: "broker-1", seconds: 3, compilerSeconds: 1, totalSeconds: 4 };
  const node = { name: "gateway-301", seconds: 4, compilerSeconds: 1, totalSeconds: 4 };
  expect(cpuFigures([jvm, node], 1e6)).toEqual({
    cpuUs: 7,
    foregroundUs: 6,
    brokerUs: 3,
    compilerShare: 0.25,
    "cpuUs of broker-1": 3,
    "cpuUs of gateway-301": 4,
  });
});
