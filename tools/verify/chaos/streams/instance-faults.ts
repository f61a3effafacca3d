import type { SeededRandom } from "@moldau/base";
import { delay } from "../cluster/machine";
import { between, pick } from "../cluster/random";
import type { Instance } from "./instance";
import type { Fault } from "./targets";

/** Longer than the session timeout of 6 s, so that the group continues without the instance. */
const outlastSession = (random: SeededRandom): Promise<void> => delay(between(random, 7_000, 10_000));

export function instanceFaults(instances: readonly Instance[]): Fault[] {
  const ofOne = (name: string, inject: (instance: Instance, random: SeededRandom) => Promise<void>): Fault => ({
    name,
    async inject(random) {
      await inject(pick(random, instances), random);
      // This also starts an instance that has failed, which is a violation already.
      for (const instance of instances) instance.start();
    },
  });
  return [
    ofOne("kill -9 of an instance, which restarts at once", (instance) => instance.kill()),
    ofOne("kill -9 of an instance, whose tasks move", async (instance, random) => {
      await instance.kill();
      await outlastSession(random);
    }),
    ofOne("kill -9 of an instance, which loses its state directory", async (instance) => {
      await instance.kill();
      instance.deleteState();
    }),
    ofOne("kill -9 of all instances, one of which loses its state directory", async (instance) => {
      await Promise.all(instances.map((each) => each.kill()));
      instance.deleteState();
    }),
    ofOne("an instance is paused, and continues as a zombie", async (instance, random) => {
      instance.pause();
      await outlastSession(random);
      instance.resume();
    }),
    ofOne("an instance leaves and joins again", async (instance, random) => {
      await instance.stop();
      await delay(between(random, 1_000, 3_000));
    }),
  ];
}
