import { validateInput } from "@moldau/services-kit";
import { stringEnum, Type } from "@moldau/validation";
import { text } from "../input";
import { pageOf, type Readers, type Writers } from "./page";
import { textsOf } from "./row-texts";

const listInput = Type.Object({ topic: Type.Optional(text) });
const changeInput = Type.Object({
  topic: text,
  name: text,
  action: stringEnum(["pause", "resume", "trigger", "remove"]),
});

export const scheduleReads: Readers<"schedules"> = {
  async schedules(input, { admin }) {
    const rows = (await admin.listSchedules(validateInput(listInput, input).topic)).map(
      ({ topic, name, cron, timeZone, state, lastRunMs, nextRunMs }) => ({
        topic,
        name,
        cron,
        timeZone,
        state,
        lastRunMs,
        nextRunMs,
      }),
    );
    return pageOf(input, rows, textsOf.schedules);
  },
};

export const scheduleWrites: Writers<"schedule"> = {
  async schedule(input, { admin }) {
    const { topic, name, action } = validateInput(changeInput, input);
    await admin[`${action}Schedule`]({ topic, name });
  },
};
