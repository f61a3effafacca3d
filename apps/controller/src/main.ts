import { runMain, serverCommand } from "@moldau/host";
import { createControllerRole } from "@moldau/roles-controller";

runMain("moldau-controller", () =>
  serverCommand(process.argv.slice(2), {
    program: "moldau-controller",
    roles: [createControllerRole({ loadSql: () => import("@moldau/sql") })],
    defaultRoles: ["controller"],
    console: () => import("@moldau/console"),
  }),
);
