import { BrokerDefinition } from "@moldau/contracts";
import { BROKER_PORT_MARKER } from "@moldau/metadata";
import { createServiceRegistry, noContext, type OfferedService } from "@moldau/rpc";
import { servicesAt } from "./port-services";

const node = (fenced: boolean, ...names: string[]) => ({ fenced, endpoints: new Set(["RPC", ...names]) });
const [older, fenced, current] = [node(false), node(true), node(false, BROKER_PORT_MARKER)];

/** Whether a controller port serves records and streams, if the cluster had the nodes `atStart`, and now has those of `later`. */
function served(mayServeEverything: boolean, atStart: object[], later = atStart): boolean[] {
  const services = createServiceRegistry();
  services.offer(BrokerDefinition, { read: () => "records" } as never);
  services.offerStreams!(() => ({ onMessage: () => undefined, onClose: () => undefined }));
  const observer = {
    caughtUp: false,
    image: { brokers: new Map(later.entries()) },
    subscribe: (listener: (delta: undefined, image: object) => void) =>
      listener(undefined, { brokers: new Map(atStart.entries()) }),
  };
  const address = { name: "CONTROLLER", host: "", port: 9093 };
  const port = servicesAt(
    { address, serves: "controller", admits: "anyone", mayServeEverything },
    services,
    observer as never,
  );
  let offered!: OfferedService;
  port.onOffer((each) => (offered = each));
  const hasStreams = port.streamAcceptor !== undefined;
  try {
    return [offered.implementation["read"]!({}, noContext) === "records", hasStreams];
  } catch {
    return [false, hasStreams];
  }
}

it.each<[string, Parameters<typeof served>, boolean]>([
  ["while a node of release 0.7 runs", [true, [current, older]], true],
  ["again after that node's rollback", [true, [current, current], [current, older]], true],
  ["not if the inter-broker listener is stricter", [false, [current, older]], false],
  ["not after the upgrade", [true, [current, older], [current, current]], false],
  ["not for a node that is gone", [true, [current, fenced]], false],
  ["not for a node that a caller has added", [true, [current], [current, older]], false],
])("a controller port serves records %s", (_, cluster, expected) =>
  expect(served(...cluster)).toEqual([expected, expected]),
);
