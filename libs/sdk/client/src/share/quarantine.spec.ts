import { JobInterruptions } from "@moldau/extensions";
import { Quarantine } from "./quarantine";
import type { TakenRecord } from "./share-member";

function worker(running: number) {
  const host = {
    running,
    runningCount: () => host.running,
    takesJobs: () => true,
    settle: () => Promise.resolve(),
    start: jest.fn(),
    onChanged() {},
  };
  const quarantine = new Quarantine(host);
  return { host, quarantine, leave: quarantine.join() };
}

it("runs a suspect only while no worker of the process has another job", async () => {
  const [images, reports] = [worker(0), worker(1)];
  const announceAlone = jest.fn();
  const suspect = {
    interruptions: JobInterruptions.alone,
    record: { offset: 0 },
    lease: { announceAlone },
  } as unknown as TakenRecord;
  images.quarantine.admit(suspect, 0);
  expect(announceAlone).not.toHaveBeenCalled();
  reports.host.running = 0;
  images.quarantine.check(1);
  await images.host.settle();
  expect(images.host.start).toHaveBeenCalledWith(suspect);
  expect([reports.quarantine.isExclusive, reports.quarantine.hasRoom(1)]).toEqual([true, false]);
  images.leave();
  expect(reports.quarantine.isExclusive).toBe(false);
  reports.leave();
});
