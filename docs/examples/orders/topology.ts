// Joins orders with their payments and customers, and reports cards that are declined repeatedly.
import { JoinWindows, Serdes, StreamsBuilder, TimeWindows, type Topology } from "moldau/streams";
import { serdes } from "./records.js";

export const MINUTE_MS = 60_000;
export const DEAD_LETTER_TOPIC = "orders-dead-letters";
const DECLINES_FOR_ALERT = 3;

export function buildTopology(): Topology {
  const builder = new StreamsBuilder();
  const orders = builder.stream("orders", { name: "read-orders", ...serdes.orders });
  const customers = builder.table("customers", { name: "customers", ...serdes.customers });
  const payments = builder
    .stream("payments", { name: "read-payments", ...serdes.payments })
    .split()
    .branch("accepted", (_orderId, payment) => payment.status === "accepted")
    .defaultBranch("declined");

  // A left join emits an order as soon as it is paid, or with a null payment when its window has closed.
  const { paid, unpaid } = orders
    .leftJoin(payments.accepted, (order, payment) => ({ order, isPaid: payment !== null }), {
      name: "order-payment",
      window: JoinWindows.of({ timeDifferenceMs: 15 * MINUTE_MS, graceMs: MINUTE_MS }),
    })
    .split()
    .branch("paid", (_orderId, { isPaid }) => isPaid)
    .defaultBranch("unpaid");

  unpaid.mapValues(({ order }) => order).to("unpaid-orders", serdes.orders);

  // The new key sends each order through a repartition topic, to the task that holds its customer.
  paid
    .map((orderId, { order }) => [order.customerId, { orderId, ...order, customerName: null as string | null }])
    .leftJoin(customers, (order, customer) => ({ ...order, customerName: customer?.name ?? null }), {
      name: "order-customer",
      ...serdes.paidOrders,
    })
    .selectKey((_customerId, order) => order.orderId)
    .to("paid-orders", serdes.paidOrders);

  payments.declined
    .groupBy((_orderId, payment) => payment.cardId, { key: Serdes.string })
    .windowedBy(TimeWindows.of({ sizeMs: 5 * MINUTE_MS, graceMs: MINUTE_MS }))
    .count({ name: "declines" })
    .toStream()
    .filter((_card, declines) => declines >= DECLINES_FOR_ALERT)
    .map(({ key, window }, declines) => [key, { declines, windowStartMs: window.startMs }])
    .to("fraud-alerts", serdes.fraudAlerts);

  return builder.build();
}
