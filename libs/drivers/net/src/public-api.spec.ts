// Other runtimes, and a version of Node whose private parts have changed, get only the public API. These are the tests with that restriction.
import { useStallFreeTime } from "@moldau/e2e-support";

jest.mock("./runtime", () => ({ isNode: false }));
useStallFreeTime();

describe.each(["kafka-server", "message-socket"])("%s, with the public API", (name) => {
  jest.requireActual(`./${name}.spec`);
});
