import { type RegistryRoute, route } from "../http/request-context";
import { associationRoutes } from "./associations";
import { keyRoutes } from "./keys";
import { schemaRoutes } from "./schemas";
import { contextRoutes, settingRoutes } from "./settings";
import { subjectRoutes } from "./subjects";

/** Tools choose their features by this: the release of Confluent's registry whose interface is served. */
const INTERFACE_VERSION = "8.3.0";

const serverRoutes = [
  route("GET /", "authenticated", () => ({}), { isImmutable: true }),
  route("POST /", "authenticated", () => ({})),
  route("GET /v1/metadata/version", "authenticated", () => ({ version: INTERFACE_VERSION, commitId: "moldau" })),
  route("GET /v1/metadata/deployment", "authenticated", () => ({ attributes: [] })),
  route("GET /v1/metadata/id", "authenticated", async ({ store }) => {
    const { clusterId } = await store.admin.describeCluster();
    const clusters = { "kafka-cluster": clusterId, "schema-registry-cluster": store.settings.groupId };
    return { scope: { path: [], clusters } };
  }),
];

const inAnyContext = [
  ...serverRoutes,
  ...subjectRoutes,
  ...schemaRoutes,
  ...settingRoutes,
  ...associationRoutes,
  ...keyRoutes,
];

export const registryRoutes: readonly RegistryRoute[] = [
  ...inAnyContext,
  ...contextRoutes,
  // A client whose URL ends with /contexts/NAME sees only that context.
  ...inAnyContext.map((each) => ({ ...each, path: `/contexts/:context${each.path}` })),
];

/** A client whose URL ends with /topics/NAME gets the schemas of that topic's owner, even if it sends only ids. */
export const topicRoutes: readonly RegistryRoute[] = inAnyContext.map((each) => ({
  ...each,
  path: `/topics/:topic${each.path}`,
}));
