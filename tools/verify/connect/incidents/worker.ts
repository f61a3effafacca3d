import { type Admin, createAdmin } from "@moldau/client";
import { freePort, openIncidents } from "@moldau/e2e-support";
import { launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import { ConnectApi, type ConnectorOffset } from "../../../support/connect/connect-api";

export type Keys = Record<string, string | number | boolean>;

/** A cluster with a Connect worker, and the steps of which repairs consist. */
export class Worker {
  cluster!: LocalCluster;
  api!: ConnectApi;
  admin!: Admin;

  constructor() {
    beforeAll(async () => {
      const port = await freePort();
      this.api = new ConnectApi(`http://127.0.0.1:${port}`);
      const config = { "group.initial.rebalance.delay.ms": 0 };
      this.cluster = await startLocalCluster({ args: ["--connect-port", String(port)], config });
      this.admin = createAdmin({ bootstrap: this.cluster.bootstrap });
    });
    afterAll(() => Promise.all([this.admin.close(), this.cluster.stop("SIGKILL")]));
  }

  /** The new tasks have the new keys when this resolves. `offsets` replaces the connector's offsets meanwhile. */
  async configure(connector: string, keys: Keys, offsets?: "reset" | ConnectorOffset[]): Promise<void> {
    const { api } = this;
    if (await api.healthyStatus(connector)) await api.stop(connector);
    await api.put(connector, keys);
    const path = `/connectors/${connector}`;
    if (offsets === "reset") await api.call("DELETE", `${path}/offsets`);
    else if (offsets) await api.call("PATCH", `${path}/offsets`, { offsets });
    await api.call("PUT", `${path}/resume`);
    await api.untilRunning(connector);
  }

  incidentsOf(name: string): ReturnType<typeof openIncidents> {
    return openIncidents(this.admin, name);
  }

  async acknowledge(name: string, id: string): Promise<void> {
    const workload = (await this.admin.describeWorkloads())!.workloads.find((each) => each.name === name)!;
    for (const { key } of workload.incidents.filter((each) => each.key.split(":")[0] === id))
      await this.admin.changeWorkload({ action: "acknowledge", workload, key });
  }

  /** Runs `moldau connect verify` for one table of a source, and its copy. */
  async verify(
    { source, sink }: { source: string; sink: string },
    table: string,
  ): Promise<{ isEqual: boolean; output: string }> {
    const program = Program.node([launcher, "connect", "verify", source, table, "--sink", sink, "--url", this.api.url]);
    return { isEqual: (await program.ended) === 0, output: program.output };
  }
}

/** The position of a sink in partition 0 of its topic. */
export function sinkOffset(topic: string, offset: number): ConnectorOffset[] {
  return [{ partition: { kafka_topic: topic, kafka_partition: 0 }, offset: { kafka_offset: offset } }];
}
