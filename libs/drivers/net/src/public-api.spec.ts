// Other runtimes get only Node's public API. These are the server's tests with that restriction.
jest.mock("./native-handle", () => ({
  hasNodeInternals: false,
  handleOf: () => undefined,
  takeHandle: () => undefined,
}));

describe("plaintext", () => void jest.requireActual("./kafka-server.spec"));
