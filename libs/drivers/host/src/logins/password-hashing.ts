import { pbkdf2 } from "node:crypto";
import { promisify } from "node:util";
import { hashOf, keyLengthOf, type ScramMechanism } from "@moldau/sasl";
import { AuthenticationPostponed } from "./authentication-postponed";

const derive = promisify(pbkdf2);

/** The longest queue of authentications. In a longer one, they would wait for seconds. */
const WAITING_MAX = 200;
/** The share of the queue that one address may take. */
const WAITING_MAX_OF_HOST = 50;

/**
 * Hashes passwords outside the event loop. It hashes one at a time, because file access uses the same threads, and each hash
 * takes milliseconds. An address that floods the queue with passwords takes only a part of it.
 */
export class PasswordHashing {
  private last: Promise<unknown> = Promise.resolve();
  private waiting = 0;
  private readonly waitingOf = new Map<string, number>();

  /** @throws AuthenticationPostponed if too many wait already */
  async salt(
    host: string,
    password: string,
    { mechanism, salt, iterations }: { mechanism: ScramMechanism; salt: Uint8Array; iterations: number },
  ): Promise<Uint8Array> {
    const ofHost = this.waitingOf.get(host) ?? 0;
    if (this.waiting >= WAITING_MAX || ofHost >= WAITING_MAX_OF_HOST) {
      throw new AuthenticationPostponed(
        "too many clients are authenticating with passwords at once; SCRAM costs less CPU than PLAIN",
      );
    }
    this.waiting++;
    this.waitingOf.set(host, ofHost + 1);
    const work = this.last.then(() => derive(password, salt, iterations, keyLengthOf(mechanism), hashOf(mechanism)));
    this.last = work.catch(() => undefined);
    try {
      return await work;
    } finally {
      this.waiting--;
      const left = this.waitingOf.get(host)! - 1;
      if (left === 0) this.waitingOf.delete(host);
      else this.waitingOf.set(host, left);
    }
  }
}
