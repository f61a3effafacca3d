// The configuration of the programs on a machine.
import { execFileSync } from "node:child_process";
import { dirname } from "node:path";
import { ROUTER } from "../sandbox/network";

export const SOCKET = "/run/containerd/containerd.sock";
export const podNetworkOf = (machine: number): string => `10.201.${machine}.0/24`;

/** A kubelet writes these unless it finds them. A machine gets files in their place, so that the host keeps its values. */
export const KERNEL_SETTINGS = {
  "vm/overcommit_memory": 1,
  "vm/panic_on_oom": 0,
  "kernel/panic": 10,
  "kernel/panic_on_oops": 1,
  "kernel/keys/root_maxkeys": 1_000_000,
  "kernel/keys/root_maxbytes": 25_000_000,
};

/** The zeros keep kube-proxy from tuning the host's kernel. */
export const proxyArguments = (kubeconfig: string): string[] => [
  `--kubeconfig=${kubeconfig}`,
  ...[
    "oom-score-adj",
    "conntrack-max-per-core",
    "conntrack-tcp-timeout-established",
    "conntrack-tcp-timeout-close-wait",
  ].map((flag) => `--${flag}=0`),
];

const shell = (command: string) => execFileSync("sh", ["-c", command], { encoding: "utf8" }).trim();

/** By the name of the file in the machine's folder. */
export function filesOf(machine: number, folder: string): Record<string, string> {
  const bridge = { type: "bridge", bridge: "pods", isDefaultGateway: true, hairpinMode: true };
  const ipam = { type: "host-local", subnet: podNetworkOf(machine) };
  const kubelet = {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    // Only the sandbox can reach it.
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: "AlwaysAllow" },
    containerRuntimeEndpoint: `unix://${SOCKET}`,
    clusterDomain: "cluster.local",
    clusterDNS: [ROUTER],
    resolvConf: "",
    volumePluginDir: "/var/lib/volume-plugins",
    // The host's memory, swap and disk are not this test's concern.
    failSwapOn: false,
    oomScoreAdj: 0,
    maxOpenFiles: Number(shell("ulimit -Hn")),
    imageGCHighThresholdPercent: 100,
    evictionHard: Object.fromEntries(["memory", "nodefs", "imagefs"].map((each) => [`${each}.available`, "0%"])),
  };
  const unused = ["internal.v1.opt", ...["aufs", "btrfs", "devmapper", "zfs"].map((each) => `snapshotter.v1.${each}`)];
  return {
    "pods.conflist": JSON.stringify({ cniVersion: "0.4.0", name: "pods", plugins: [{ ...bridge, ipam }] }),
    "kubelet.yaml": JSON.stringify(kubelet),
    "containerd.toml": `
      version = 2
      disabled_plugins = ${JSON.stringify(unused.map((each) => `io.containerd.${each}`))}
      [plugins."io.containerd.grpc.v1.cri"]
      sandbox_image = "localhost/pause:latest"
      disable_apparmor = true
      restrict_oom_score_adj = true
      [plugins."io.containerd.grpc.v1.cri".cni]
      conf_dir = "${folder}"
      bin_dir = "${dirname(shell("command -v host-local"))}"`,
  };
}
