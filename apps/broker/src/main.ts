import { runMain, serverCommand } from "@moldau/host";
import { brokerRole } from "@moldau/roles-broker";
import { createGatewayRole } from "@moldau/roles-gateway";

runMain("moldau-broker", () =>
  serverCommand(process.argv.slice(2), {
    program: "moldau-broker",
    roles: [brokerRole, createGatewayRole({ loadMirrorAgent: () => import("@moldau/mirror-agent") })],
    defaultRoles: ["broker"],
    console: () => import("@moldau/console"),
  }),
);
