import type { IncomingMessage } from "node:http";
import { type Call, createLogins, type Forwarder, HttpError, type Logins, readBody } from "@moldau/services-kit";
import { Code, RegistryError } from "@moldau/schemas";
import { NotLeader, type Store } from "../store/store";
import { Asked, type RegistryRoute } from "./asked";
import { negotiate } from "./content-types";
import { allRights, ClusterRights, type Rights } from "./rights";

const BODY_BYTES_MAX = 4 * 1024 * 1024;
/** Of all requests that are being answered. */
const HELD_BYTES_MAX = 128 * 1024 * 1024;
/** Always taken: the number of connections bounds these, and large ones must not keep them out. */
const SMALL_BODY_BYTES = 16 * 1024;
const RETRY_MS = 200;
/** During an election a request may reach a node that has just ceased to lead. More hops are a loop. */
const HOPS_MAX = 2;
const HOPS = "x-moldau-hops";

/** Takes a request through login and rights to its route, or to the leader. */
export class Dispatcher {
  forwarded = 0;
  private readonly logins: Logins;
  private readonly rights = new ClusterRights();
  private heldBytes = 0;

  constructor(
    private readonly store: Store,
    private readonly forwarder: Forwarder,
  ) {
    const { client, requiresLogin, subjectClaim } = store.settings;
    this.logins = createLogins({ client, required: requiresLogin, subjectClaim });
  }

  async serve(route: RegistryRoute, call: Call): Promise<unknown> {
    const { request, response } = call;
    response.setHeader("content-type", negotiate(request));
    const caller = await this.logins.callerOf(request);
    const rights = this.logins.required ? this.rights.of(caller) : allRights;
    if (route.method !== "POST" && route.method !== "PUT") return this.hereOrAtLeader(route, call, rights);
    return this.withBody(request, async (body) => {
      // The body may have taken minutes to arrive.
      await caller.confirm();
      return this.hereOrAtLeader(route, call, rights, body);
    });
  }

  /** A change waits for an election, long enough for the session of a dead leader to end. */
  private async hereOrAtLeader(route: RegistryRoute, call: Call, rights: Rights, body?: Buffer): Promise<unknown> {
    const { leadership, settings } = this.store;
    const deadlineMs = performance.now() + 2 * settings.sessionTimeoutMs;
    for (;;) {
      try {
        return await this.here(route, call, rights, body);
      } catch (error) {
        if (!(error instanceof NotLeader)) throw error;
      }
      do {
        const { term } = leadership;
        const obstacle = await this.forward(call, body);
        if (obstacle === undefined) return undefined;
        if (performance.now() > deadlineMs || call.response.destroyed) throw obstacle;
        await leadership.changed.until(() => leadership.term !== term, RETRY_MS);
      } while (!leadership.isLeader);
    }
  }

  private async here(route: RegistryRoute, call: Call, rights: Rights, body: Buffer | undefined): Promise<unknown> {
    const answer = async (): Promise<unknown> => {
      const asked = new Asked(this.store, rights, call, body, route.alias);
      if (route.right !== "login") await rights.require(route.right, [asked.subject]);
      return route.answer(asked);
    };
    if (route.isImmutable) {
      try {
        return await answer();
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error;
      }
    }
    await this.store.refresh();
    return answer();
  }

  /** Resolves with the reason if the request has reached no other node, and so may be tried again. */
  private async forward(call: Call, body: Buffer | undefined): Promise<HttpError | undefined> {
    const { leadership, settings, schemas } = this.store;
    const { leader, url, problem } = leadership;
    if (leader === undefined || leader === url)
      return new HttpError(Code.leaderUnknown, `there is no leader: ${problem}`);
    const failure = (why: string) =>
      new HttpError(Code.forwardingFailed, `cannot forward to the leader ${leader}: ${why}`);
    // Any user who may read the group can win its election, and would get the passwords of all callers.
    if (settings.requiresLogin && schemas.note.leader !== leader && !settings.trustedLeaders?.includes(leader)) {
      return failure(`it has not written its URL to ${settings.topic}, and is not in moldau.trusted.leaders`);
    }
    const hops = Number(call.request.headers[HOPS] ?? 0);
    if (!(hops < HOPS_MAX)) throw failure("its URL leads to another node; each node must advertise its own");
    // Other registries take fewer content types.
    const headers = { [HOPS]: hops + 1, "content-type": "application/json" };
    try {
      await this.forwarder.forward(call, { to: leader, body, headers, timeoutMs: settings.sessionTimeoutMs });
      this.forwarded++;
      return undefined;
    } catch (error) {
      const failed = new HttpError(Code.forwardingFailed, (error as Error).message);
      // A deletion that may have arrived is not repeated: "latest" would be another version then.
      const isRepeatable = call.request.method === "PUT" || /\/versions\/?(?:\?|$)/.test(call.request.url!);
      if (call.response.headersSent || !(isRepeatable || /\b(?:connect|getaddrinfo) E/.test(failed.message)))
        throw failed;
      return failed;
    }
  }

  private async withBody(request: IncomingMessage, use: (body: Buffer) => Promise<unknown>): Promise<unknown> {
    let bytes = 0;
    let count!: (chunk: Buffer) => void;
    const body = new Promise<Buffer>((resolve, reject) => {
      count = ({ length }) => {
        bytes += length;
        this.heldBytes += length;
        if (bytes <= SMALL_BODY_BYTES || this.heldBytes <= HELD_BYTES_MAX) return;
        request.pause();
        reject(new HttpError(429, "too many large requests at once; try again", { connection: "close" }));
      };
      readBody(request.on("data", count), BODY_BYTES_MAX).then(resolve, reject);
    });
    try {
      return await use(await body);
    } finally {
      request.off("data", count);
      this.heldBytes -= bytes;
    }
  }
}
