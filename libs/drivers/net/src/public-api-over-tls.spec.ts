// The server's tests over TLS, without the private parts of Node.
import { identity, tlsPort } from "./testing/certificates";
import { speakTls } from "./testing/serve";

jest.mock("./runtime", () => ({ isNode: false }));
speakTls(tlsPort(identity("localhost")));

describe("with TLS and the public API", () => void jest.requireActual("./kafka-server.spec"));
