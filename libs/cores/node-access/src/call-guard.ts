import type { NodeId } from "@moldau/base";
import { claimRefusal, methodRefusal } from "./may-call";
import { ruleOf } from "./method-callers";
import type { NodeIdentity } from "./node-identity";

/** Begins the text of a rejected call, so that the caller knows that nothing was done. */
export const REFUSED = "refused: ";

/** The call is not open to the caller, by its certificate. */
export class CallRefused extends Error {
  override name = "CallRefused";
}

/** Checks the calls of one connection to one service against the caller's certificate. */
export class CallGuard {
  constructor(
    private readonly caller: NodeIdentity,
    private readonly service: { readonly name: string; readonly fullName: string },
    private readonly onRefused: (reason: string) => void,
  ) {}

  /** The caller, if its certificate is for one node only. */
  get nodeId(): NodeId | undefined {
    return this.caller.nodeId;
  }

  /** Why the caller may not call a method; undefined if it may. */
  refusesMethod(method: string): string | undefined {
    return this.report(method, methodRefusal(this.caller, this.service.fullName, method));
  }

  /** Checks what the requests of a method say about their sender; undefined if they say nothing. */
  requestCheck(method: string): ((request: unknown) => string | undefined) | undefined {
    const rule = ruleOf(this.service.fullName, method);
    if (rule?.claims === undefined) return undefined;
    return (request) => this.report(method, claimRefusal(this.caller, rule, request));
  }

  /** Why the caller may not send this request; undefined if it may. */
  refuses(method: string, request: unknown): string | undefined {
    return this.refusesMethod(method) ?? this.requestCheck(method)?.(request);
  }

  /** Throws CallRefused. */
  check(method: string, request: unknown): void {
    const reason = this.refuses(method, request);
    if (reason !== undefined) throw new CallRefused(reason);
  }

  private report(method: string, reason: string | undefined): string | undefined {
    if (reason === undefined) return undefined;
    const text = `${this.service.name}.${method}: ${reason}`;
    this.onRefused(text);
    return text;
  }
}
