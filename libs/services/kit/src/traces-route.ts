import { querySpans, spanQueryOf } from "@moldau/telemetry";
import type { Authenticator } from "./authenticator";
import { HttpError } from "./http-error";
import type { ServiceTelemetry } from "./log";
import { CLUSTER, PermissionCache } from "./permission-cache";
import type { Route } from "./routes";
import { TRACES_PATH } from "./server-span";

/** Serves the last spans of the services in this process to the console and `moldau trace`, like `/traces` of an admin port. */
export function tracesRoute({ tracing }: ServiceTelemetry, authenticator: Authenticator): Route {
  const acls = new PermissionCache();
  return {
    method: "GET",
    path: TRACES_PATH,
    async handle({ request, query }) {
      const caller = await authenticator.authenticate(request);
      if (authenticator.required) {
        const permissions = acls.of(caller);
        await permissions.load([CLUSTER]);
        if (!permissions.may("describe", CLUSTER))
          throw new HttpError(403, "traces require the Describe permission on the cluster");
      }
      const spans = tracing ? await querySpans(tracing.process, spanQueryOf(query)) : [];
      // The spans of a node in the same process are served by its admin port, which has its own rules of access.
      return spans.filter(({ nodeId }) => nodeId < 0);
    },
  };
}
