import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { Program, startLocalCluster } from "./index";

const script = (source: string) => Program.node(["-e", source]);

test("a ready line that arrives in pieces is read whole, and stop removes the temporary data", async () => {
  const cluster = await startLocalCluster({
    launch: () =>
      script(`process.stdout.write("moldau ready: bootstrap=a:1,b:2 admin=http://a:96");
        setTimeout(() => console.log("44\\nhttp: registry=http://a:3 rest=http://a:4"), 50);
        setInterval(() => {}, 1000);`),
  });
  expect(cluster).toMatchObject({ bootstrap: ["a:1", "b:2"], adminUrl: "http://a:9644" });
  expect(await cluster.serviceUrl("rest")).toBe("http://a:4");
  await cluster.stop();
  expect(existsSync(cluster.data)).toBe(false);
});

test("a cluster that does not start is reported with its output", async () => {
  const launch = () => script(`console.error("port in use".toUpperCase()); process.exitCode = 3;`);
  await expect(startLocalCluster({ launch })).rejects.toThrow("before it ended (status 3):\nPORT IN USE");
});

test("a missing or silent program is reported", async () => {
  await expect(new Program(spawn("moldau-no-such-program")).printed(/x/)).rejects.toThrow("ENOENT");
  const silent = script("setInterval(() => {}, 1000)");
  await expect(silent.printed(/x/, 10)).rejects.toThrow("within 0.01 s");
  await silent.stop();
});
