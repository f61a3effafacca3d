// Finds the machine's Docker engine, or starts one in namespaces of its own.
import { spawn } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import { Program } from "../../../support/cluster";
import { isRoot, sh, shNow } from "../../chaos/cluster/machine";
import { missing } from "../../deploy-test/check";
import { createCgroups, MOUNT_CGROUPS, READ_ONLY_KERNEL } from "../../deploy-test/kubelets/cgroups";
import { Engine } from "./engine";

/** Returns a function that provides the engine, or the reason why this machine can have none. */
export function prepareEngine(directory: string): (() => Promise<Engine>) | string {
  if (shNow("docker", "compose", "version") === "") return "needs docker with its compose plugin";
  if (shNow("docker", "version", "--format={{.Server.Version}}").trim() !== "")
    return () => Promise.resolve(new Engine({ enter: [], env: {}, hasRegistry: true }));
  if (!isRoot()) return "needs a running engine, or root to start one";
  const absent = missing("dockerd", "containerd", "runc", "iptables", "ip", "apt-get");
  if (absent) return absent;
  const cgroups = createCgroups("docker");
  return typeof cgroups === "string" ? cgroups : () => startEngine(directory, cgroups);
}

/** The engine has no route to other machines. It ends with this process, and the kernel then ends its containers. */
async function startEngine(directory: string, cgroups: readonly string[]): Promise<Engine> {
  mkdirSync(directory, { recursive: true });
  const address = `unix://${join(directory, "docker.sock")}`;
  for (const [name, text] of Object.entries(await settingsOf(directory, address)))
    writeFileSync(join(directory, name), text, { mode: 0o755 });
  const enter = `
    for cgroup in "$@"; do echo $$ > "$cgroup/cgroup.procs"; done
    exec unshare --net --mount --pid --cgroup --uts --ipc --mount-proc --kill-child sh -e boot.sh`;
  const daemon = new Program(
    spawn("sh", ["-ec", enter, "sh", ...cgroups], {
      cwd: directory,
      // Ctrl-C reaches this process only, which ends the engine as a whole.
      detached: true,
      env: { PATH: `${directory}:${process.env.PATH}:/usr/sbin:/sbin` },
    }),
  );
  process.prependListener("exit", () => daemon.child.kill("SIGKILL"));
  await daemon.printed(/^namespaces are ready$/m);
  const engine = new Engine({
    enter: ["nsenter", `--net=/proc/${daemon.child.pid}/ns/net`, "--"],
    // The old builder needs no registry for its own front end. Testcontainers' reaper is a further image.
    env: { DOCKER_HOST: address, DOCKER_BUILDKIT: "0", COMPOSE_BAKE: "false", TESTCONTAINERS_RYUK_DISABLED: "true" },
    hasRegistry: false,
  });
  await until(
    () => `the engine responds:\n${daemon.output}`,
    async () => {
      if (daemon.exit !== undefined) throw new Error(`The engine has ended (${daemon.exit}):\n${daemon.output}`);
      return (await engine.attempt(["docker", "version"])).status === 0;
    },
    { intervalMs: 250 },
  );
  return engine;
}

/** The engine's files, by name. It writes nothing outside its directory. */
async function settingsOf(directory: string, address: string): Promise<Record<string, string>> {
  const socket = "/run/containerd/containerd.sock";
  const major = Number(/version (\d+)/.exec(await sh("dockerd", "--version"))![1]);
  const beforeVersion23 = {
    "deprecated-key-path": join(directory, "key.json"),
    "oom-score-adjust": Number(readFileSync("/proc/self/oom_score_adj", "utf8")),
  };
  return {
    "daemon.json": JSON.stringify({
      hosts: [address],
      containerd: socket,
      dns: ["127.0.0.1"],
      "data-root": join(directory, "data"),
      "exec-opts": ["native.cgroupdriver=cgroupfs"],
      "log-level": "warn",
      ...(major < 23 && beforeVersion23),
    }),
    "containerd.toml": [
      "version = 2",
      `root = ${JSON.stringify(join(directory, "containerd"))}`,
      'disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]',
    ].join("\n"),
    "resolv.conf": "nameserver 127.0.0.1\n",
    // A test must not load modules into the machine's kernel.
    modprobe: "#!/bin/sh\n",
    "boot.sh": `
      ${READ_ONLY_KERNEL}
      ${MOUNT_CGROUPS}
      mount -t tmpfs tmpfs /run
      mount --bind resolv.conf /etc/resolv.conf
      ip link set lo up
      echo namespaces are ready
      containerd --config=containerd.toml --log-level=warn &
      until [ -S ${socket} ]; do kill -0 $!; sleep 0.1; done
      (dockerd --config-file=daemon.json; kill $$) &
      trap exit TERM
      # The input closes when the suite ends, also after SIGKILL.
      exec 3<&0
      cat <&3 &
      wait $!`,
  };
}
