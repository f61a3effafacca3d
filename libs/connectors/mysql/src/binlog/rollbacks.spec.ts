import { type BinlogEvent, EventType } from "./events";
import { markRollbacks } from "./rollbacks";

const ROWS = 30;

/** A lowercase letter is a rows event. */
function eventOf(text: string, pos: number): BinlogEvent {
  const type =
    text.length === 1 ? ROWS : ({ XID: EventType.xid, PREPARE: EventType.xaPrepare }[text] ?? EventType.query);
  return {
    type,
    file: "binlog.1",
    pos,
    nextPos: pos + 1,
    seconds: 0,
    serverId: 1,
    body: Buffer.concat([Buffer.alloc(14), Buffer.from(text)]),
  };
}

describe.each([Infinity, 500, 0])("with %d bytes of memory", (heldBytesMax) => {
  test.each([
    ["BEGIN,a,ROLLBACK,DROP TABLE t,BEGIN,b,XID", "b"],
    [
      "BEGIN,a,SAVEPOINT `s`,b,SAVEPOINT `t`,c,ROLLBACK TO `t`,d,ROLLBACK TO `S`,e,SAVEPOINT `s`,f,ROLLBACK TO `s`,g,COMMIT",
      "aeg",
    ],
    [
      "XA START 1,a,XA END 1,PREPARE,XA START 2,b,XA END 2,PREPARE,BEGIN,c,COMMIT,XA COMMIT 2,XA ROLLBACK 1,BEGIN,d,XID",
      "bcd",
    ],
  ])("%s", async (script, committed) => {
    const texts = [...script.split(","), "XA COMMIT 0"];
    async function* readAhead({ pos }: { pos: number }) {
      for (const event of texts.map(eventOf).slice(pos)) yield [event];
    }
    const events: BinlogEvent[] = [];
    const onUnseenCommit = jest.fn();
    for await (const batch of markRollbacks(readAhead({ pos: 0 }), {
      readAhead,
      onWaiting() {},
      onUnseenCommit,
      heldBytesMax,
    }))
      events.push(...batch);
    expect(events.map(({ pos }) => texts[pos])).toEqual(texts);
    expect(onUnseenCommit.mock.calls).toEqual([["0"]]);
    expect(events.flatMap(({ type, pos, isUndone }) => (type === ROWS && !isUndone ? texts[pos] : [])).join("")).toBe(
      committed,
    );
  });
});
