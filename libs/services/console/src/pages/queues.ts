import { validateInput } from "@moldau/services-kit";
import { stringEnum, Type } from "@moldau/validation";
import { text } from "../input";
import type { Writers } from "./page";

const queueInput = Type.Object({ group: text, action: stringEnum(["pause", "resume"]) });

export const queueWrites: Writers<"queue"> = {
  queue(input, { admin }) {
    const { group, action } = validateInput(queueInput, input);
    return admin[`${action}Queue`](group);
  },
};
