import { messageOf, StreamsError } from "../errors";
import type { Node } from "../graph/graph";
import type { Cancellable, Pending, PunctuationType, Receiver, Step, Timer } from "../graph/step";
import { NO_HEADERS } from "../stores/definition";
import type { Lanes } from "../time/lanes";
import { StepWatermarks, type Wiring } from "../time/step-watermarks";
import { Punctuators } from "./punctuators";
import { StageQueue } from "./stages";
import type { TaskScope } from "./task-scope";

function toAll(receivers: readonly Receiver[]): Receiver {
  if (receivers.length === 1) return receivers[0]!;
  return (key, value, timestampMs, headers) => {
    for (let i = 0; i < receivers.length; i++) receivers[i]!(key, value, timestampMs, headers);
  };
}

/** The operators of one task, connected to each other. */
export class Steps {
  /** The stream-time punctuators of each lane. */
  readonly streamTime: readonly Punctuators[];
  readonly watermarks: StepWatermarks | undefined;
  readonly wallClock = new Punctuators();
  readonly pending: Pending[] = [];
  readonly flushes: (() => boolean)[] = [];
  private readonly receivers = new Map<Node, Receiver>();
  private readonly queues: StageQueue[] = [];
  private readonly starts: (() => void)[] = [];
  private readonly closes: (() => void)[] = [];

  constructor(
    private readonly task: TaskScope,
    private readonly stages: ReadonlyMap<Node, number>,
    private readonly lanes: Lanes,
    sources: Pick<Wiring, "inputsOf" | "processedUntilMs" | "isLooped">,
  ) {
    const afterStage: Wiring["afterStage"] = (stage, receiver) => this.queueAfter(stage).behind("watermark", receiver);
    if (task.usesWatermarks)
      this.watermarks = new StepWatermarks(task, { nodes: [...stages.keys()], stages, afterStage, ...sources });
    this.streamTime = lanes.feeds.map(() => new Punctuators());
  }

  /** Creates the steps in reverse order, because each needs the receivers of its children. It then runs their start callbacks. */
  start(nodes: readonly Node[]): void {
    for (const node of nodes.toReversed()) {
      if (!node.source) this.receivers.set(node, this.create(node));
    }
    for (const start of this.starts) start();
  }

  /** Returns the receiver that passes the records of a source to `children`. */
  receiverOf(children: readonly Node[]): Receiver {
    return toAll(children.map((child) => this.across(0, child, this.receivers.get(child)!)));
  }

  /** Wraps `work` so that it runs with the watermark of the step. */
  within<A extends unknown[], R>(node: Node, work: (...args: A) => R): (...args: A) => R {
    const { task } = this;
    const own = this.watermarks?.of(node);
    if (own === undefined) return work;
    return (...args) => {
      const { watermark } = task;
      task.watermark = own;
      try {
        return work(...args);
      } finally {
        task.watermark = watermark;
      }
    };
  }

  /** Closes every step, and then throws the first error. */
  close(): void {
    for (const pending of this.pending) pending.close();
    const errors: unknown[] = [];
    for (const close of this.closes.splice(0)) {
      try {
        close();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }

  private create(node: Node): Receiver {
    const { task, watermarks } = this;
    const { label } = node;
    const stage = this.stages.get(node)!;
    const outputStage = node.isAsync ? stage + 1 : stage;
    const children = new Map(
      node.children.map((child) => [child.name, this.across(outputStage, child, this.receivers.get(child)!)]),
    );
    const step: Step = {
      task,
      label,
      children,
      forward: toAll([...children.values()]),
      queue: () => (node.isAsync ? this.queueAfter(stage) : this.newQueue()),
      schedule: (intervalMs, type, punctuate) => this.schedule(node, intervalMs, type, this.within(node, punctuate)),
      onStart: (start) => this.starts.unshift(() => this.runStart(label, start)),
      onWatermark: (timer) => this.setTimer(node, timer),
      beforeForward: (timestampMs, isChosen) => watermarks?.onForward(node, timestampMs, isChosen),
      onFlush: (flush) => this.flushes.push(this.within(node, flush)),
      onClose: (close) => this.closes.push(close),
      track: (pending) => this.pending.push(pending),
    };
    const receiver = node.operator(step);
    // A step that only forwards cannot fail.
    if (receiver === step.forward) return receiver;
    const failureStage = node.sink ? "serialization" : "processing";
    const own = watermarks?.of(node);
    return (key, value, timestampMs, headers) => {
      const { watermark } = task;
      if (own !== undefined) {
        task.watermark = own;
        if (timestampMs > own.timeMs) watermarks!.onAhead(node);
      }
      try {
        receiver(key, value, timestampMs, headers);
      } catch (error) {
        task.fail(failureStage, label, error);
      }
      task.watermark = watermark;
    };
  }

  private setTimer(node: Node, timer: Timer): void {
    const advance = this.within(node, (timeMs: number) => {
      try {
        timer.advance(timeMs);
      } catch (error) {
        this.task.fail("processing", node.label, error);
      }
    });
    this.watermarks?.setTimer(node, { time: timer.time, holdsResults: () => timer.holdsResults(), advance });
  }

  private runStart(step: string, start: () => void): void {
    try {
      start();
    } catch (cause) {
      throw new StreamsError(`Step ${step} failed to start: ${messageOf(cause)}`, { step, cause });
    }
  }

  private schedule(
    node: Node,
    intervalMs: number,
    type: PunctuationType,
    punctuate: (ms: number) => void,
  ): Cancellable {
    const { task } = this;
    let isCancelled = false;
    const receiver = this.across(0, node, (_key, _value, timestampMs) => {
      try {
        if (!isCancelled) punctuate(timestampMs);
      } catch (error) {
        task.fail("processing", node.label, error);
      }
    });
    const run = (timestampMs: number) => {
      task.record = undefined;
      receiver(null, null, timestampMs, NO_HEADERS);
    };
    const schedule =
      type === "streamTime"
        ? this.streamTime[this.lanes.ofStep.get(node)![0] ?? 0]!.add(0, intervalMs, run)
        : this.wallClock.add(task.nowMs + intervalMs, intervalMs, run);
    return {
      cancel() {
        isCancelled = true;
        schedule.cancel();
      },
    };
  }

  /** Wraps a receiver so that its records pass through the queue after each stage between `fromStage` and the step `to`. */
  private across(fromStage: number, to: Node, receiver: Receiver): Receiver {
    return fromStage >= this.stages.get(to)!
      ? receiver
      : this.queueAfter(fromStage).behind(to.label, this.across(fromStage + 1, to, receiver));
  }

  private queueAfter(stage: number): StageQueue {
    while (this.queues.length <= stage) this.queues.push(this.newQueue());
    return this.queues[stage]!;
  }

  private newQueue(): StageQueue {
    const queue = new StageQueue(this.task);
    this.pending.push(queue);
    return queue;
  }
}
