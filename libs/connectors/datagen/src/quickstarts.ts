// Sample data with the field names that tutorials for Confluent's generator use.
import type { Annotations, AvroObject, AvroType } from "./generator";

const annotated = (type: string, annotations: Annotations): AvroObject => ({ type, "arg.properties": annotations });
const text = (regex: string): AvroType => annotated("string", { regex });
const between = (type: string, min: number, max: number): AvroObject => annotated(type, { range: { min, max } });
const counter = (type: string, start = 0, step = 1): AvroObject => annotated(type, { iteration: { start, step } });
const record = (name: string, fields: Record<string, AvroType>, namespace = "ksql"): AvroObject => ({
  type: "record",
  namespace,
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});

const USER = text("User_[1-9]");
const TIME = between("long", Date.UTC(2020, 0), Date.UTC(2021, 0));
const CLOCK = { ...counter("long", Date.UTC(2021, 0), 10_000), logicalType: "timestamp-millis" };
const IP = text("192\\.0\\.2\\.[1-9][0-9]?");
const FIRST_NAME = text("Ada|Ben|Cleo|Dev|Eva|Finn");
const LAST_NAME = text("Adler|Brook|Castro|Dvorak|Ito");
const VEHICLE = between("int", 1000, 9999);
/** Few ids, so that the topics of one shop can be joined. */
const [SHOE, CUSTOMER] = [text("shoe-[1-9][0-9]"), text("customer-[1-9][0-9]")];
const STATUSES = { 200: "Successful", 302: "Redirect", 404: "Page not found", 405: "Method not allowed" };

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
  clickstream: {
    keyField: "ip",
    schema: record(
      "events",
      {
        ip: IP,
        userid: between("int", 1, 40),
        remote_user: text("-"),
        time: counter("string", 1, 10),
        _time: counter("long", 1, 10),
        request: text("GET /(index|cart|account)\\.html HTTP/1\\.1"),
        status: text(Object.keys(STATUSES).join("|")),
        bytes: text("[1-9][0-9]{2,3}"),
        referrer: text("-"),
        agent: text("Mozilla/5\\.0|curl/8\\.5"),
      },
      "clickstream",
    ),
  },
  clickstream_codes: {
    keyField: "code",
    schema: {
      ...record("codes", { code: "int", definition: "string" }, "clickstream"),
      "arg.properties": {
        options: Object.entries(STATUSES).map(([code, definition]) => ({ code: Number(code), definition })),
      },
    },
  },
  clickstream_users: {
    keyField: "user_id",
    schema: record(
      "users",
      {
        user_id: counter("int", 1),
        username: text("[a-z]{5}_[0-9]{2}"),
        registered_at: TIME,
        first_name: FIRST_NAME,
        last_name: LAST_NAME,
        city: text("Brno|Leeds|Osaka|Porto"),
        level: text("Gold|Silver|Platinum"),
      },
      "clickstream",
    ),
  },
  purchases: {
    keyField: "id",
    schema: record(
      "purchase",
      {
        id: counter("long"),
        item_type: text("box|lamp|chair|kettle"),
        quantity: between("long", 1, 10),
        price_per_unit: { ...between("bytes", 10, 50), logicalType: "decimal", scale: 2 },
      },
      "datagen.example",
    ),
  },
  credit_cards: {
    keyField: "card_id",
    schema: record(
      "users",
      {
        card_id: counter("int", 1),
        card_number: between("long", 1e15, 2e15),
        cvv: between("int", 100, 1000),
        expiration_date: text("0[1-9]/3[0-5]"),
      },
      "datagen.example",
    ),
  },
  campaign_finance: {
    keyField: "candidate_id",
    schema: record(
      "campaign_finance",
      {
        time: TIME,
        candidate_id: text("C[1-9]{8}"),
        party_affiliation: text("DEM|IND|REP"),
        contribution: between("int", 20, 3500),
      },
      "datagen",
    ),
  },
  fleet_mgmt_description: {
    keyField: "vehicle_id",
    schema: record(
      "fleet_mgmt_description",
      { vehicle_id: VEHICLE, driver_name: LAST_NAME, license_plate: text("[A-Z]{3}[0-9]{4}") },
      "fleet_mgmt",
    ),
  },
  fleet_mgmt_location: {
    keyField: "vehicle_id",
    schema: record(
      "fleet_mgmt_location",
      {
        vehicle_id: VEHICLE,
        location: record(
          "location",
          { latitude: between("double", 49, 51), longitude: between("double", 13, 17) },
          "fleet_mgmt",
        ),
        ts: CLOCK,
      },
      "fleet_mgmt",
    ),
  },
  fleet_mgmt_sensors: {
    keyField: "vehicle_id",
    schema: record(
      "fleet_mgmt_sensors",
      { vehicle_id: VEHICLE, engine_temperature: between("int", 150, 250), average_rpm: between("int", 1800, 5000) },
      "fleet_mgmt",
    ),
  },
  pizza_orders: {
    keyField: "store_id",
    schema: record(
      "pizza_orders",
      {
        store_id: between("int", 1, 10),
        store_order_id: counter("int", 1000),
        coupon_code: between("int", 1000, 2000),
        date: { ...between("int", 18_000, 19_000), logicalType: "date" },
        status: text("accepted"),
        order_lines: {
          ...annotated("array", { length: { min: 1, max: 5 } }),
          items: record(
            "order_line",
            {
              product_id: between("int", 1, 100),
              category: text("pizza|salad|dessert"),
              quantity: between("int", 1, 5),
              unit_price: between("double", 5, 20),
              net_price: between("double", 5, 80),
            },
            "pizza_orders",
          ),
        },
      },
      "pizza_orders",
    ),
  },
  shoes: {
    keyField: "id",
    schema: record(
      "shoe_product",
      {
        id: SHOE,
        brand: LAST_NAME,
        name: text("(Trail|City|Court) [1-9]00"),
        sale_price: between("int", 3000, 20_000),
        rating: between("double", 0, 5),
      },
      "shoes",
    ),
  },
  shoe_customers: {
    keyField: "id",
    schema: record(
      "shoe_customers",
      {
        id: CUSTOMER,
        first_name: FIRST_NAME,
        last_name: LAST_NAME,
        email: text("[a-z]{6}@example\\.com"),
        phone: text("202-555-01[0-9]{2}"),
        street_address: text("[1-9][0-9] (Mill|Park|River) Road"),
        state: text("Ohio|Texas|Utah"),
        zip_code: text("[1-9][0-9]{4}"),
        country: text("United States"),
        country_code: text("US"),
      },
      "shoes",
    ),
  },
  shoe_orders: {
    keyField: "order_id",
    schema: record(
      "shoe_orders",
      { order_id: counter("int", 1000), product_id: SHOE, customer_id: CUSTOMER, ts: CLOCK },
      "shoes",
    ),
  },
  shoe_clickstream: {
    keyField: "product_id",
    schema: record(
      "shoe_clickstream",
      {
        product_id: SHOE,
        user_id: CUSTOMER,
        view_time: between("int", 10, 120),
        page_url: text("https://example\\.com/product/[a-z]{5}"),
        ip: IP,
        ts: CLOCK,
      },
      "shoes",
    ),
  },
} as const;
