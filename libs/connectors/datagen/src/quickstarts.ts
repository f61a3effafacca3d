// Sample data with the field names that tutorials for Confluent's generator use.
import type { Annotations, AvroObject, AvroType } from "./generator";

const annotated = (type: string, annotations: Annotations): AvroObject => ({ type, "arg.properties": annotations });
const text = (regex: string): AvroType => annotated("string", { regex });
const between = (type: string, min: number, max: number): AvroType => annotated(type, { range: { min, max } });
const counter = (type: string, start = 0, step = 1): AvroType => annotated(type, { iteration: { start, step } });
const record = (name: string, fields: Record<string, AvroType>): AvroType => ({
  type: "record",
  namespace: "ksql",
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});

const USER = text("User_[1-9]");
const TIME = between("long", Date.UTC(2020, 0), Date.UTC(2021, 0));

export const QUICKSTARTS = {
  users: {
    keyField: "userid",
    schema: record("users", {
      registertime: TIME,
      userid: USER,
      regionid: text("Region_[1-9]"),
      gender: text("FEMALE|MALE|OTHER"),
    }),
  },
  pageviews: {
    keyField: "viewtime",
    schema: record("pageviews", { viewtime: counter("long", 1, 10), userid: USER, pageid: text("Page_[1-9][0-9]") }),
  },
  orders: {
    keyField: "orderid",
    schema: record("orders", {
      ordertime: TIME,
      orderid: counter("int"),
      itemid: text("Item_[1-9][0-9]{0,2}"),
      orderunits: between("double", 0.1, 10),
      address: record("address", {
        city: text("City_[1-9][0-9]?"),
        state: text("State_[1-9][0-9]?"),
        zipcode: between("long", 10_000, 100_000),
      }),
    }),
  },
  stock_trades: {
    keyField: "symbol",
    schema: record("StockTrade", {
      side: text("BUY|SELL"),
      quantity: between("int", 1, 5000),
      symbol: text("Z[A-E]ZZT"),
      price: between("int", 5, 1000),
      account: text("(ABC|LMN|XYZ)[1-3]00"),
      userid: USER,
    }),
  },
  ratings: {
    keyField: "rating_id",
    schema: record("ratings", {
      rating_id: counter("long", 1),
      user_id: between("int", 1, 20),
      stars: between("int", 1, 6),
      route_id: between("int", 1, 10_000),
      rating_time: counter("long", 1, 10),
      channel: text("android|iOS|iOS-test|web"),
      message: text("The (crew|seat|meal|flight) was (excellent|fine|disappointing)\\."),
    }),
  },
  product: {
    keyField: "id",
    schema: record("product", {
      id: counter("long"),
      name: text("Product_[A-Z]{4}"),
      description: text("(Small|Large) (red|green|blue) (box|lamp|chair)"),
      price: between("double", 1, 100),
    }),
  },
  inventory: {
    keyField: "id",
    schema: record("inventory", {
      id: counter("long"),
      quantity: between("long", 0, 1000),
      productid: counter("long"),
    }),
  },
} as const;
