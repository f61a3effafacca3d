import { Decimal, type Properties, requireConfig, Schemas } from "@moldau/connect";
import type { Converter, ConverterContext } from "../converter";
import { plugins } from "../index";

/** One field of each type. The golden bytes are from the same schema and value. */
export const orderSchema = Schemas.struct(
  {
    id: Schemas.int64(),
    small: Schemas.int8(),
    ratio: Schemas.float32(),
    weight: Schemas.float64(),
    paid: Schemas.boolean(),
    note: Schemas.string({ optional: true }),
    text: Schemas.string(),
    count: Schemas.int32({ optional: true, defaultValue: 7 }),
    raw: Schemas.bytes(),
    price: Schemas.decimal(2),
    day: Schemas.date(),
    time: Schemas.time(),
    at: Schemas.timestamp(),
    items: Schemas.array(Schemas.struct({ sku: Schemas.string() }, { name: "shop.Item" })),
    tags: Schemas.map(Schemas.string(), Schemas.int32()),
    codes: Schemas.map(Schemas.int32(), Schemas.string()),
  },
  { name: "shop.Order", version: 2, doc: "An order" },
);

export const order = {
  id: 9007199254740993n,
  small: -3,
  ratio: 0.1,
  weight: 1e10,
  paid: true,
  note: null,
  text: 'a"\n\u001fé😀',
  count: 7,
  raw: Buffer.from([0, 255]),
  price: Decimal.parse("-12.80"),
  day: 19_000,
  time: 3_723_004,
  at: -1_500,
  items: [{ sku: "x" }],
  tags: new Map([["a", 1]]),
  codes: new Map([[4, "four"]]),
};

export async function converterOf(
  name: string,
  properties: Properties = {},
  context?: Partial<ConverterContext>,
): Promise<Converter> {
  const plugin = plugins.find((each) => each.name.endsWith(`.${name}Converter`))!;
  const access = { path: (path: string) => Promise.resolve(path), address: () => undefined };
  return plugin.create(requireConfig(plugin, properties), { part: "value", properties, access, ...context });
}
