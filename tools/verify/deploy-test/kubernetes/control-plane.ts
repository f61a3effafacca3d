// Kubernetes' own etcd, API server, scheduler and controllers, with real machines or with some that exist only as objects.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { EventEmitter } from "node:events";
import { mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { Agent } from "node:https";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { eventually } from "../../../support/cluster";
import { NAMESPACE } from "../chart/render";
import { ask, type HttpOptions, open } from "../sandbox/http";
import { ROUTER } from "../sandbox/network";
import { type Manifest, Objects } from "./objects";

export const API_PORT = 6443;
const SERVER = `https://${ROUTER}:${API_PORT}`;
export const CORE = `/api/v1/namespaces/${NAMESPACE}`;
export const kubeconfigIn = (home: string): string => join(home, ".kube/config");
const ROUTES = "gateway.networking.k8s.io";
const watched = [
  ...["pods", "services", "secrets", "configmaps", "persistentvolumeclaims", "events"].map(
    (plural) => `${CORE}/${plural}`,
  ),
  "/apis/apps/v1/statefulsets",
  "/apis/discovery.k8s.io/v1/endpointslices",
  "/apis/networking.k8s.io/v1/networkpolicies",
  `/apis/${ROUTES}/v1/tlsroutes`,
];

/** Records the requests of the chart's pods. */
const AUDIT_POLICY = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["RequestReceived"],
  rules: [{ level: "Metadata", userGroups: [`system:serviceaccounts:${NAMESPACE}`] }],
};

export interface Addressable {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

export function pathOf({ apiVersion, kind, metadata: { name, namespace } }: Addressable): string {
  const plural = `${kind.toLowerCase()}s`.replace(/ys$/, "ies").replace(/sss$/, "sses");
  return `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${namespace ? `/namespaces/${namespace}` : ""}/${plural}/${name}`;
}

/** Emits `change` when `objects` has changed. */
export class ControlPlane extends EventEmitter {
  private readonly known = new Map<string, Manifest>();
  readonly objects = new Objects(() => [...this.known.values()]);

  private constructor(private readonly access: HttpOptions) {
    super();
  }

  /** Also writes the kubeconfig where helm finds it: `home` is the sandbox's. */
  static async start(home: string, { hasRealNodes = false } = {}): Promise<ControlPlane> {
    const plane = new ControlPlane(await startApiServer(home, hasRealNodes));
    await eventually(() => plane.call("/readyz"));
    await plane.furnish();
    if (!hasRealNodes) await plane.imitateMachines();
    const client = [`--kubeconfig=${kubeconfigIn(home)}`, "--leader-elect=false", "--secure-port=0"];
    const controllers =
      "statefulset,disruption,endpointslice,serviceaccount,persistentvolume-binder,pvc-protection,garbagecollector," +
      "deployment,replicaset,job,namespace,root-ca-cert-publisher,clusterrole-aggregation";
    startDaemon(home, "kube-controller-manager", [...client, `--controllers=${hasRealNodes ? "*" : controllers}`]);
    startDaemon(home, "kube-scheduler", client);
    for (const path of watched) await eventually(() => plane.watch(path));
    await eventually(() => plane.call(`${CORE}/serviceaccounts/default`));
    return plane;
  }

  call(path: string, options: HttpOptions = {}): Promise<string> {
    return ask(SERVER + path, { ...this.access, ...options });
  }

  async read<T = Manifest>(path: string): Promise<T> {
    return JSON.parse(await this.call(path)) as T;
  }

  patch(path: string, body: object): Promise<string> {
    return this.call(path, { method: "PATCH", type: "application/merge-patch+json", body });
  }

  /** `kubectl apply --server-side --force-conflicts` */
  async apply<T extends Addressable>(body: T, manager = "test"): Promise<Manifest> {
    const options = { method: "PATCH", type: "application/apply-patch+yaml", body };
    return JSON.parse(await this.call(`${pathOf(body)}?force=true&fieldManager=${manager}`, options)) as Manifest;
  }

  delete(object: Addressable): Promise<string> {
    return this.call(`${pathOf(object)}?propagationPolicy=Background`, { method: "DELETE" });
  }

  evict(name: string, query = ""): Promise<string> {
    const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
    return this.call(`${CORE}/pods/${name}/eviction${query}`, { body });
  }

  async tokenOf(serviceAccount: string): Promise<string> {
    const body = { spec: { expirationSeconds: 86_400 } };
    const issued = await this.call(`${CORE}/serviceaccounts/${serviceAccount}/token`, { body });
    return (JSON.parse(issued) as { status: { token: string } }).status.token;
  }

  private async watch(path: string): Promise<void> {
    createInterface(await open(`${SERVER}${path}?watch=1&resourceVersion=0`, this.access)).on("line", (line) => {
      const { type, object } = JSON.parse(line) as { type: string; object: Manifest };
      if (type === "DELETED") this.known.delete(object.metadata.uid);
      else this.known.set(object.metadata.uid, object);
      this.emit("change", object);
    });
  }

  /** A namespace that admits only restricted pods, and the kind TLSRoute. */
  private async furnish(): Promise<void> {
    await this.create("/api/v1/namespaces", {
      name: NAMESPACE,
      labels: { "pod-security.kubernetes.io/enforce": "restricted" },
    });
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const versions = [{ name: "v1", served: true, storage: true, schema }];
    await this.create(
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
      { name: `tlsroutes.${ROUTES}`, annotations: { "api-approved.kubernetes.io": "unapproved, for a test" } },
      { spec: { group: ROUTES, scope: "Namespaced", names: { kind: "TLSRoute", plural: "tlsroutes" }, versions } },
    );
  }

  /** Two machines in each of three zones, and disks. */
  private async imitateMachines(): Promise<void> {
    for (const name of ["a1", "a2", "b1", "b2", "c1", "c2"]) {
      const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": name[0] };
      await this.create(
        "/api/v1/nodes",
        { name, labels },
        { status: { capacity: { cpu: "16", memory: "64Gi", pods: "50" } } },
      );
    }
    await this.create(
      "/apis/storage.k8s.io/v1/storageclasses",
      { name: "disks", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
      { provisioner: "disks.example", allowVolumeExpansion: true },
    );
    for (let disk = 0; disk < 24; disk++) {
      const csi = { driver: "disks.example", volumeHandle: String(disk) };
      const spec = { storageClassName: "disks", capacity: { storage: "100Gi" }, accessModes: ["ReadWriteOnce"], csi };
      await this.create("/api/v1/persistentvolumes", { name: `disk-${disk}` }, { spec });
    }
  }

  private create(path: string, metadata: object, rest = {}): Promise<string> {
    return this.call(path, { body: { metadata, ...rest } });
  }
}

/** Returns how to call it. */
async function startApiServer(home: string, hasRealNodes: boolean): Promise<HttpOptions> {
  mkdirSync(join(home, ".kube"));
  const file = (name: string, text: string) => {
    writeFileSync(join(home, ".kube", name), text);
    return join(home, ".kube", name);
  };
  const authority = await createAuthority("Kubernetes");
  const issued = await issueCertificate(authority, { subject: "CN=api", addresses: [ROUTER, "10.96.0.1"] });
  const key = file("tls.key", issued.key);
  const certificate = file("tls.crt", issued.certificate);
  const token = randomUUID();
  const kubeconfig = {
    "current-context": "test",
    contexts: [{ name: "test", context: { cluster: "test", user: "test", namespace: NAMESPACE } }],
    clusters: [
      { name: "test", cluster: { server: SERVER, "certificate-authority-data": btoa(authority.certificate) } },
    ],
    users: [{ name: "test", user: { token } }],
  };
  file("config", JSON.stringify(kubeconfig));
  startDaemon(home, "etcd", [`--data-dir=${join(home, "etcd")}`, "--unsafe-no-fsync"]);
  startDaemon(home, "kube-apiserver", [
    "--etcd-servers=http://127.0.0.1:2379",
    `--bind-address=${ROUTER}`,
    "--authorization-mode=RBAC",
    "--min-request-timeout=86400",
    `--audit-policy-file=${file("audit.json", JSON.stringify(AUDIT_POLICY))}`,
    `--audit-log-path=${join(home, "logs/audit.log")}`,
    `--advertise-address=${ROUTER}`,
    `--tls-cert-file=${certificate}`,
    `--tls-private-key-file=${key}`,
    `--token-auth-file=${file("tokens", `${token},test,test,system:masters\n`)}`,
    `--service-account-issuer=${SERVER}`,
    `--service-account-key-file=${certificate}`,
    `--service-account-signing-key-file=${key}`,
    "--service-cluster-ip-range=10.96.0.0/24",
    hasRealNodes ? "--kubelet-preferred-address-types=InternalIP" : "--disable-admission-plugins=TaintNodesByCondition",
    // Gives pods the zone of their machine; the default from 1.35 on.
    "--feature-gates=PodTopologyLabelsAdmission=true",
  ]);
  return {
    agent: new Agent({ ca: authority.certificate, keepAlive: true }),
    headers: { authorization: `Bearer ${token}` },
  };
}

export function startDaemon(home: string, program: string, args: readonly string[]): void {
  const file = join(home, "logs", `${program}.log`);
  const log = openSync(file, "a");
  spawn(program, args, { detached: true, stdio: ["ignore", log, log], env: { ...process.env, GOGC: "400" } }).on(
    "exit",
    () => {
      throw new Error(`${program} has ended:\n${readFileSync(file, "utf8").slice(-1_000)}`);
    },
  );
}
