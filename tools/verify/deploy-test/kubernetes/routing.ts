// In place of kube-proxy, DNS, the network plugin and a cloud: Services and network policies as firewall rules, and a load balancer.
import { execFileSync } from "node:child_process";
import { NAMESPACE } from "../chart/render";
import { type Backend, balance } from "../sandbox/load-balancer";
import { type Network, ROUTER } from "../sandbox/network";
import type { ControlPlane } from "./control-plane";
import { allowedPorts, type Labels, type Objects, type Of } from "./objects";

export const ZONE = `${NAMESPACE}.svc.cluster.local`;
/** Changes of endpoints take a moment to reach the rules, as they do in a cluster. */
const SYNC_MS = 500;

export class Routing {
  private isCut: (from: Labels, to: Labels) => boolean = () => false;
  private readonly objects: Objects;
  private readonly pods = new Map<string, Labels>();
  private readonly balanced = new Set<number>();
  private applied = "";
  private due: NodeJS.Timeout | undefined;

  constructor(
    private readonly network: Network,
    plane: ControlPlane,
  ) {
    this.objects = plane.objects;
    plane.on("change", () => (this.due ??= setTimeout(() => this.sync(), SYNC_MS)));
    balance({ host: ROUTER, port: 443 }, (serverName) => this.routeByName(serverName ?? ""));
  }

  add(address: string, labels: Labels): void {
    this.pods.set(address, labels);
    this.sync();
  }

  /** A fault on top of the policies: pods for which it holds cannot connect, and lose their connections. */
  cut(isCut: Routing["isCut"]): void {
    this.isCut = isCut;
    this.sync();
  }

  remove(address: string): void {
    this.pods.delete(address);
  }

  private sync(): void {
    clearTimeout(this.due);
    this.due = undefined;
    const services = this.objects.all("Service");
    for (const service of services) this.publish(service);
    const rules = [
      "*nat",
      ...services.flatMap((each) => this.serviceRules(each)),
      "COMMIT",
      "*filter",
      ...this.policyRules(),
      "COMMIT\n",
    ].join("\n");
    if (rules !== this.applied) execFileSync("iptables-restore", { input: (this.applied = rules) });
  }

  /** Gives a Service its names, and its ports at the load balancer. */
  private publish({ metadata: { name }, spec }: Of<"Service">): void {
    if (spec.clusterIP !== "None") this.network.name(`${name}.${ZONE}`, spec.clusterIP);
    for (const { hostname, addresses } of this.slicesOf(name).flatMap(({ endpoints }) => endpoints ?? [])) {
      if (hostname !== undefined) this.network.name(`${hostname}.${name}.${ZONE}`, addresses[0]);
    }
    for (const { port } of spec.type === "LoadBalancer" ? spec.ports! : []) {
      if (!this.balanced.has(port)) balance({ host: ROUTER, port }, () => this.backends({ name, port }));
      this.balanced.add(port);
    }
  }

  private serviceRules({ metadata: { name }, spec }: Of<"Service">): string[] {
    return (spec.ports ?? []).flatMap(({ port }) =>
      this.backends({ name, port }).flatMap((to, index, all) => {
        const share = `-m statistic --mode random --probability ${1 / (all.length - index)}`;
        const rule = `-p tcp -d ${spec.clusterIP} --dport ${port} ${share} -j DNAT --to ${to.host}:${to.port}`;
        // A pod that reaches itself through a Service must get its answers the same way.
        return [
          `-A PREROUTING ${rule}`,
          `-A OUTPUT ${rule}`,
          `-A POSTROUTING -s ${to.host} -d ${to.host} -j SNAT --to ${ROUTER}`,
        ];
      }),
    );
  }

  private policyRules(): string[] {
    const rules = ["-A FORWARD -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT"];
    const reject = "-j REJECT --reject-with tcp-reset";
    for (const [source, from] of this.pods) {
      for (const [target, to] of this.pods) {
        if (this.isCut(from, to))
          rules.unshift(`-A FORWARD -p tcp -m conntrack --ctorigsrc ${source} --ctreplsrc ${target} ${reject}`);
        for (const range of allowedPorts(this.objects, { from, to })) {
          rules.push(`-A FORWARD -p tcp -s ${source} -d ${target} --dport ${range.join(":")} -j ACCEPT`);
        }
      }
    }
    return [...rules, `-A FORWARD -p tcp ${reject}`];
  }

  private routeByName(serverName: string): Backend[] {
    const matches = (name: string) => (name.startsWith("*") ? serverName.endsWith(name.slice(1)) : serverName === name);
    const route = this.objects.all("TLSRoute").find(({ spec }) => spec.hostnames.some(matches));
    return route === undefined ? [] : this.backends(route.spec.rules[0].backendRefs[0]);
  }

  /** The ready pods behind a port of a Service. */
  private backends({ name, port }: { name: string; port: number }): Backend[] {
    const portName = this.objects.named("Service", name)?.spec.ports?.find((each) => each.port === port)?.name;
    return this.slicesOf(name).flatMap(({ endpoints, ports }) => {
      const target = ports?.find((each) => each.name === portName);
      const ready = (endpoints ?? []).filter(({ conditions }) => conditions.ready);
      return target === undefined ? [] : ready.map(({ addresses }) => ({ host: addresses[0], port: target.port }));
    });
  }

  private slicesOf(service: string): Of<"EndpointSlice">[] {
    return this.objects
      .all("EndpointSlice")
      .filter(({ metadata }) => metadata.labels["kubernetes.io/service-name"] === service);
  }
}
