import type { Socket } from "node:net";
import { openUnlessStandby } from "./standby";

jest.mock("@moldau/client", () => ({
  ...jest.requireActual<object>("@moldau/client"),
  createAdmin: () => ({ mirror: () => Promise.resolve({ heldBy: "west" }), close: () => Promise.resolve() }),
}));

it("names the mirror for which a service without a logger waits", async () => {
  const open = jest.fn();
  const service = await openUnlessStandby({ client: { bootstrap: [] }, topic: "_schemas" }, open);
  await expect(service.accept({} as Socket)).rejects.toThrow("mirror west copies _schemas");
  await service.stop();
  expect(open).not.toHaveBeenCalled();
});
