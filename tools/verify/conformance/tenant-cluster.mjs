// A cluster for --tenant. Its clients are a tenant's administrator, while a second tenant uses the same names.
import { enterTenant, tenantArguments } from "../tenants/in-tenant.ts";
import { Cluster } from "./cluster.mjs";

export class TenantCluster extends Cluster {
  #tenancy;

  constructor(shape, { options = [], ...place }) {
    super(
      { ...shape, title: `${shape.title}; inside a tenant` },
      { ...place, options: [...options, ...tenantArguments(shape.args.includes("--split") ? 0 : place.port)] },
    );
  }

  /** The second tenant outlasts a crash. */
  async start() {
    const readyMs = await super.start();
    const brokers = this.shape.args.includes("--split") ? this.shape.replicationFactor : 0;
    this.#tenancy ??= await enterTenant(this.local.bootstrap, { brokers });
    this.bootstrap = this.#tenancy.bootstrap.join();
    return readyMs;
  }

  async stop() {
    const tenancy = this.#tenancy;
    this.#tenancy = undefined;
    const failure = await tenancy?.finish().catch((error) => error);
    const stoppedMs = await super.stop();
    if (failure) throw failure;
    return stoppedMs;
  }
}
