import { encodePositionMetadata } from "../task/position-metadata";
import { IdleInputs } from "./idle-inputs";
import { idleLimitsOf } from "./sending-pace";
import { type ProgressSample, UpstreamProgress } from "./upstream-progress";
import { watermarkMark } from "./writer-header";

const TOPIC = "app-moved-repartition";
const EPOCH_MS = 1_800_000_000_000;

interface Scenario {
  /** The seconds at which partition 1 receives records. Partition 0 receives some every second. */
  readonly sends: readonly number[];
  readonly seconds: number;
  readonly options?: Parameters<typeof idleLimitsOf>[0];
  /** How far all timestamps are behind the clock. */
  readonly ageMs?: number;
}

function* samplesOf({ sends, seconds, ageMs = 0 }: Scenario): Generator<ProgressSample> {
  const positionAt = (offset: number, second: number | undefined) => {
    const timeMs = second === undefined ? -1 : EPOCH_MS + 1000 * second - ageMs;
    const marks = new Map([[watermarkMark("app", TOPIC), timeMs]]);
    return { offset, metadata: encodePositionMetadata({ partitionTimeMs: timeMs, marks }) };
  };
  for (let second = 0; second <= seconds; second++) {
    const sent = sends.filter((at) => at <= second);
    const positions = { "in-0": positionAt(second + 1, second), "in-1": positionAt(sent.length, sent.at(-1)) };
    yield {
      atMs: 1000 * second,
      wallClockMs: EPOCH_MS + 1000 * second,
      committed: new Map([["app", new Map(Object.entries(positions))]]),
      ends: new Map(Object.entries({ "in-0": second + 1, "in-1": sent.length, [`${TOPIC}-0`]: 0 })),
    };
  }
}

type Judge = (limits: ReturnType<typeof idleLimitsOf>) => (sample: ProgressSample) => boolean;

const asWriter: Judge = (limits) => {
  const inputs = [{ topic: "in", reading: 0 }];
  const upstream = { applicationId: "app", subtopology: 0, tasks: 2, firstId: 0, inputs };
  const progress = new UpstreamProgress(new Map([[TOPIC, [upstream]]]), limits);
  return (sample) => {
    progress.add(sample);
    return progress.of(TOPIC, 0, [TOPIC])[1]!.activity === "idle";
  };
};

const asInput: Judge = (followsTopicAfter) => {
  const inputs = new IdleInputs({ applicationId: "app", followsTopicAfter, followsClockAfterMs: Infinity });
  return (sample) => inputs.add(sample, "in", 2)[1] !== undefined;
};

const every = (step: number, from: number, to: number): number[] =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, index) => from + index * step);

describe.each([
  ["an upstream task", asWriter],
  ["an input partition", asInput],
])("%s", (_, judge) => {
  it.each<[string, Scenario, number[]]>([
    ["that sends every 8 s is idle only after it has stopped", { sends: every(8, 0, 80), seconds: 200 }, [96]],
    ["that sends in bursts is observed first", { sends: [0, 1, 2, 12, 13, 14, 24, 25], seconds: 40 }, []],
    ["whose first records come later is awaited", { sends: every(8, 12, 60), seconds: 60 }, []],
    ["without records is idle after the observation", { sends: [], seconds: 40 }, [15]],
    ["that was busy is idle soon after it stops", { sends: every(1, 0, 30), seconds: 60 }, [32]],
    ["with a long pause is awaited from the second one on", { sends: every(40, 0, 120), seconds: 200 }, [15, 180]],
    ["with pauses above the limit is only observed", { sends: [0, 100, 200], seconds: 290 }, [15, 115, 215]],
    ["that resumes after a night is observed again", { sends: [0, ...every(8, 100, 140)], seconds: 140 }, [15]],
    ["forgets an old pause", { sends: [0, ...every(1, 14, 700)], seconds: 720 }, [702]],
    ["in a backlog is not observed", { sends: [0], seconds: 20, ageMs: 3_600_000 }, [1]],
    ["with old timestamps still has its pace", { sends: every(8, 0, 40), seconds: 40, ageMs: 3_600_000 }, [1]],
    ["keeps an explicit time", { sends: [0, 8, 16], seconds: 20, options: { upstreamIdleMs: 1000 } }, [1, 9, 17]],
    ["keeps an explicit time above the limit", { sends: [0], seconds: 99, options: { upstreamIdleMs: 90_000 } }, [90]],
    ["yields to the clock", { sends: [0, 8], seconds: 20, options: { closeWindowsAfterIdleMs: 3000 } }, [3, 11]],
  ])("%s", (_name, scenario, becomesIdleAt) => {
    const isIdle = Array.from(samplesOf(scenario), judge(idleLimitsOf(scenario.options ?? {})));
    expect(isIdle.flatMap((now, second) => (now && !isIdle[second - 1] ? second : []))).toEqual(becomesIdleAt);
  });
});
