// A gateway filters, sorts and paginates the clients, and applies the user's ACLs to them.
import { CLIENT_ORDERS } from "@moldau/extensions";
import { HttpError, validateInput } from "@moldau/services-kit";
import { integerLike, stringEnum, Type } from "@moldau/validation";
import { text } from "../input";
import { filterOf, placeOf, type Readers } from "./page";

const NAMES_SHOWN = 3;

const listInput = Type.Object({
  gateway: Type.Optional(integerLike({ minimum: 0 })),
  topic: Type.Optional(text),
  group: Type.Optional(text),
  sort: Type.Optional(stringEnum(CLIENT_ORDERS)),
});

export const clientReads: Readers<"clients"> = {
  async clients(input, { pipelineAdmin }) {
    const { gateway, topic, group, sort } = validateInput(listInput, input);
    const { size, page: requested } = placeOf(input);
    const read = async (page: number) => {
      const query = { gateway, topic, group, sort, search: filterOf(input) || undefined };
      const list = await pipelineAdmin.listClients({ ...query, offset: (page - 1) * size, limit: size });
      if (list === undefined) throw new HttpError(503, "A gateway of an earlier release cannot list the clients.");
      return { ...list, page };
    };
    const first = await read(requested);
    // A page beyond the end is the last one, since the list shrinks.
    const last = Math.ceil(first.total / size) || 1;
    const { clients, total, totals, gaps, page } = requested > last ? await read(last) : first;
    const rows = clients.map((client) => ({
      ...client,
      topics: firstOf(client.topics.map(({ name }) => name)),
      groups: firstOf(client.groups),
    }));
    return { rows, total, page, size, totals, gaps };
  },
};

function firstOf(names: readonly string[]) {
  return { names: names.slice(0, NAMES_SHOWN), more: Math.max(0, names.length - NAMES_SHOWN) };
}
