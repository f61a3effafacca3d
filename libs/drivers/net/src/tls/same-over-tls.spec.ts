// What holds for a plaintext connection holds for one with TLS: the other tests of this package, over TLS.
import { useStallFreeTime } from "@moldau/e2e-support";
import { identity, tlsPort } from "../testing/certificates";
import { speakTls } from "../testing/serve";

useStallFreeTime();
speakTls(tlsPort(identity("localhost")));

describe.each(["kafka-server", "connection-limits", "exchange-memory", "file-answers"])("%s, with TLS", (name) => {
  jest.requireActual(`../${name}.spec`);
});
