// `moldau test-cluster` as a command of the image, as docs/guides/test-cluster.md uses it.
import { eventually } from "@moldau/e2e-support";
import { declareExamples } from "../test-cluster/examples";
import { saveFromGuide } from "../test-cluster/guide";
import type { Part } from "./part";

export const testCluster: Part = (docker) => {
  let image: string;
  beforeAll(async () => (image = await docker().images.build()));

  declareExamples((command, cwd) => {
    saveFromGuide(cwd, "container.sh", (script) => script.replace(" moldau test-cluster", ` ${image} test-cluster`));
    return docker().engine.start(["sh", "container.sh", ...command], { cwd });
  });

  test("serves the HTTP services at their usual ports, and exits with status 0 when it is stopped", async () => {
    const { engine } = docker();
    const flags = ["--host", "0.0.0.0", "--registry", "--rest", "--connect", "--sql"];
    const paths = { 8081: "subjects", 8082: "topics", 8083: "connectors", 8088: "info" };
    const published = Object.keys(paths).map((port) => `-p=127.0.0.1::${port}`);
    const id = (await engine.docker("run", "-d", ...published, image, "test-cluster", ...flags)).trim();
    try {
      for (const [port, path] of Object.entries(paths)) {
        const address = (await engine.docker("port", id, port)).trim();
        await eventually(() => engine.run(["curl", "-fsS", `http://${address}/${path}`]));
      }
      await engine.docker("stop", "--time=120", id);
      expect(await engine.docker("wait", id)).toBe("0\n");
    } finally {
      await engine.attempt(["docker", "rm", "--force", id]);
    }
  });

  test("ends with a killed caller of docker run -i", async () => {
    const { engine } = docker();
    const name = `moldau-verify-caller-${process.pid}`;
    // The shell becomes the Docker client, whose input is a pipe that stays open while it runs.
    const script = `exec docker run -i --rm --name=${name} ${image} test-cluster < <(while kill -0 $$; do sleep 1; done 2>&-)`;
    const caller = engine.start(["bash", "-c", `echo "pid $$"; ${script}`]);
    try {
      const [, pid] = await caller.printed(/^pid (\d+).*apiUrl/s);
      await engine.run(["sh", "-c", `kill -9 ${pid}`]);
      await eventually(async () => expect(await engine.docker("ps", "-aq", `--filter=name=${name}`)).toBe(""));
    } finally {
      await engine.attempt(["docker", "rm", "--force", name]);
    }
  });
};
