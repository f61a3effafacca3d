import { runMain, serverCommand } from "@moldau/host";
import { createGatewayRole } from "@moldau/roles-gateway";

runMain("moldau-gateway", () =>
  serverCommand(process.argv.slice(2), {
    program: "moldau-gateway",
    roles: [createGatewayRole({ loadMirrorAgent: () => import("@moldau/mirror-agent") })],
    defaultRoles: ["gateway"],
    console: () => import("@moldau/console"),
  }),
);
