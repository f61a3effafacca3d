// Machines with a real kubelet, containerd, runc and kube-proxy. Each has its own namespaces and cgroups inside the sandbox,
// and sees the kernel's settings read-only.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { type ControlPlane, kubeconfigIn, startDaemon } from "../kubernetes/control-plane";
import { ROUTER } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { createCgroup, MOUNT_CGROUPS, READ_ONLY_KERNEL } from "./cgroups";
import { filesOf, KERNEL_SETTINGS, podNetworkOf, proxyArguments, SOCKET } from "./settings";

const NUMBERS = [1, 2, 3];
const DISKS = 3;
const GATEWAY = "10.200.0.254";
const addressOf = (machine: number) => `10.200.0.${machine}`;
const nameOf = (machine: number) => `machine-${machine}`;
const numberOf = (name: string) => Number(name.split("-")[1]);

/**
 * Without an address of its own, a bridge takes the lowest one of its ports. The loss of that machine would change it, and the
 * others would reach neither DNS nor the API server until their ARP entries expire.
 */
const BRIDGE_MAC = "02:00:00:00:00:01";

export class Machines {
  private readonly running = new Map<number, ChildProcess>();
  private boots = 0;

  constructor(
    private readonly task: Task,
    private readonly plane: ControlPlane,
  ) {}

  /** Also lets this process resolve and reach Services, as a pod does. */
  async start(): Promise<void> {
    const { directory } = this.task;
    const kubeconfig = kubeconfigIn(directory);
    const [corefile, resolver] = [join(directory, "Corefile"), join(directory, "resolv.conf")];
    writeFileSync(
      corefile,
      `. {\n bind ${ROUTER}\n kubernetes cluster.local {\n kubeconfig ${kubeconfig} test\n }\n}\n`,
    );
    writeFileSync(resolver, `nameserver ${ROUTER}\n`);
    await script(`
      mount --bind ${resolver} /etc/resolv.conf
      ip link add machines up address ${BRIDGE_MAC} type bridge
      ip address add ${GATEWAY}/24 dev machines
      echo 0 > /proc/sys/net/bridge/bridge-nf-call-iptables
      ${NUMBERS.map((each) => `ip route add ${podNetworkOf(each)} via ${addressOf(each)}`).join("\n")}`);
    startDaemon(directory, "coredns", ["-conf", corefile]);
    const proxy = `${READ_ONLY_KERNEL}\nexec kube-proxy --hostname-override=${nameOf(1)} ${proxyArguments(kubeconfig).join(" ")}`;
    startDaemon(directory, "unshare", ["--mount", "sh", "-ec", proxy]);
    await this.plane.apply({
      ...{ apiVersion: "storage.k8s.io/v1", kind: "StorageClass" },
      metadata: { name: "local", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
      provisioner: "kubernetes.io/no-provisioner",
      volumeBindingMode: "WaitForFirstConsumer",
    });
    for (const machine of NUMBERS) await this.addDisks(machine);
    await Promise.all(NUMBERS.map((each) => this.boot(nameOf(each))));
  }

  /** A machine that returns has only its disks. */
  async boot(name: string): Promise<void> {
    const machine = numberOf(name);
    const folder = this.folderOf(machine);
    for (const each of ["containerd", "kubelet", "cni"])
      rmSync(join(folder, "lib", each), { recursive: true, force: true });
    mkdirSync(join(folder, "log"), { recursive: true });
    for (const [file, text] of Object.entries(filesOf(machine, folder))) writeFileSync(join(folder, file), text);
    const id = `boot${++this.boots}`;
    const others = NUMBERS.filter((each) => each !== machine);
    await script(`
      ip netns add ${id}
      ip link add ${name} up master machines type veth peer name eth0 netns ${id}
      ip -n ${id} link set lo up
      ip -n ${id} link set eth0 up
      ip -n ${id} address add ${addressOf(machine)}/24 dev eth0
      ip -n ${id} route add default via ${GATEWAY}
      ${others.map((each) => `ip -n ${id} route add ${podNetworkOf(each)} via ${addressOf(each)}`).join("\n")}`);
    const cgroups = this.task.machines!.cgroups.map((parent) => join(parent, id));
    cgroups.forEach(createCgroup);
    const enter = `
      ${cgroups.map((each) => `echo $$ > ${each}/cgroup.procs`).join("\n")}
      exec nsenter --net=/run/netns/${id} unshare --mount --pid --cgroup --uts --ipc --mount-proc --kill-child bash -ec "$0"`;
    const logFile = join(this.task.directory, "logs", `${name}.log`);
    const log = openSync(logFile, "a");
    const child = spawn("sh", ["-ec", enter, this.bootScript(machine)], { cwd: folder, stdio: ["ignore", log, log] });
    this.running.set(machine, child);
    child.on("exit", () =>
      assert(child.killed, `${name} has stopped:\n${readFileSync(logFile, "utf8").slice(-2_000)}`),
    );
    await eventually(async () => assert(await this.isReady(name), `${name} is not ready`), { intervalMs: 1_000 });
  }

  /** No peer sees its connections close. */
  async cutPower(name: string): Promise<void> {
    await sh("ip", "link", "delete", name);
    const child = this.running.get(numberOf(name))!;
    child.kill("SIGKILL");
    await once(child, "exit");
  }

  async isReady(name: string): Promise<boolean> {
    const { status } = await this.plane.read<{ status: { conditions: { type: string; status: string }[] } }>(
      `/api/v1/nodes/${name}`,
    );
    return status.conditions.some((each) => each.type === "Ready" && each.status === "True");
  }

  private bootScript(machine: number): string {
    const folder = this.folderOf(machine);
    const kubeconfig = kubeconfigIn(this.task.directory);
    const settings = Object.entries(KERNEL_SETTINGS).map(
      ([key, value], index) =>
        `echo ${value} > /run/setting${index}; mount --bind /run/setting${index} /proc/sys/${key}`,
    );
    const identity = `--node-ip=${addressOf(machine)} --node-labels=topology.kubernetes.io/zone=zone-${machine}`;
    return `
      hostname ${nameOf(machine)}
      ${READ_ONLY_KERNEL}
      mount -t tmpfs tmpfs /run
      ${MOUNT_CGROUPS}
      ${settings.join("\n")}
      mount --bind /dev/null /dev/kmsg
      mount --bind ${folder}/lib /var/lib
      mount --bind ${folder}/log /var/log
      mount --make-rshared /
      echo 1 > /proc/sys/net/ipv4/ip_forward
      containerd --config=containerd.toml --log-level=warn &
      until [ -S ${SOCKET} ]; do kill -0 $!; sleep 0.2; done
      ${this.task.machines!.archives.map((each) => `ctr --namespace=k8s.io images import ${each}`).join("\n")}
      kube-proxy ${proxyArguments(kubeconfig).join(" ")} &
      kubelet --config=kubelet.yaml --kubeconfig=${kubeconfig} --housekeeping-interval=1m ${identity} &
      wait $!`;
  }

  private async addDisks(machine: number): Promise<void> {
    for (let disk = 0; disk < DISKS; disk++) {
      mkdirSync(join(this.folderOf(machine), `lib/disk${disk}`), { recursive: true });
      const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: [nameOf(machine)] }];
      await this.plane.apply({
        ...{ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: `${nameOf(machine)}-${disk}` } },
        spec: {
          ...{ storageClassName: "local", capacity: { storage: "100Gi" }, accessModes: ["ReadWriteOnce"] },
          local: { path: `/var/lib/disk${disk}` },
          nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
        },
      });
    }
  }

  private folderOf(machine: number): string {
    return join(this.task.directory, nameOf(machine));
  }
}

const script = (text: string) => sh("sh", "-ec", text);
