// The image that a build without a target gives.
import { eventually } from "@moldau/e2e-support";
import { check } from "../../support/suites";
import type { Part } from "./part";

export const defaultImage: Part = (docker) => {
  check("keeps its entry point and user, and keeps a record in its volume", async () => {
    const { engine, images } = docker();
    const image = await images.build();
    const [{ Config, Size }] = JSON.parse(await engine.docker("inspect", image)) as [{ Config: object; Size: number }];
    expect(Config).toMatchObject({
      Entrypoint: ["/usr/local/bin/moldau"],
      User: "65532:65532",
      WorkingDir: "/var/lib/moldau",
    });

    const name = `moldau-verify-${process.pid}`;
    const start = () =>
      engine.docker("run", "-d", `--name=${name}`, "--read-only", `-v=${name}:/var/lib/moldau`, image);
    const moldau = ["docker", "exec", "-i", name, "moldau"];
    try {
      await start();
      await eventually(() => engine.run([...moldau, "topic", "list"]));
      await engine.run([...moldau, "topic", "create", "orders"]);
      await engine.run([...moldau, "produce", "orders"], { input: "tea\n" });
      await engine.docker("rm", "--force", name);
      await start();
      expect(await eventually(() => engine.run([...moldau, "consume", "orders", "--offset=beginning", "-e"]))).toBe(
        "tea\n",
      );
    } finally {
      await engine.attempt(["docker", "rm", "--force", name]);
      await engine.attempt(["docker", "volume", "rm", name]);
    }
    return `${Math.round(Size / 1e6)} MB`;
  });
};
