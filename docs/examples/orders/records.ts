// The records of the orders application, and their serdes.
import { json } from "moldau/client";
import { type Serde, Serdes } from "moldau/streams";

export interface Order {
  customerId: string;
  item: string;
  amountCents: number;
}

export interface Payment {
  cardId: string;
  status: "accepted" | "declined";
}

export interface Customer {
  name: string;
}

export interface PaidOrder extends Order {
  orderId: string;
  /** Null if the customer is unknown. */
  customerName: string | null;
}

export interface FraudAlert {
  declines: number;
  windowStartMs: number;
}

/** JSON that is validated when it is read, so that a record of another shape becomes a dead letter. */
function validJson<T>(expected: string, isValid: (value: Partial<T>) => boolean): Serde<T> {
  const serde = json<T>();
  return {
    serialize: serde.serialize,
    deserialize(bytes, context) {
      const value = serde.deserialize(bytes, context) as T;
      if (value === null || !isValid(value)) throw new TypeError(`expected ${expected}`);
      return value;
    },
  };
}

const key = Serdes.string;

/** The keys are order ids, except in `customers` (customer ids) and `fraudAlerts` (card ids). */
export const serdes = {
  orders: {
    key,
    value: validJson<Order>(
      "an order with customerId, item and amountCents",
      ({ customerId, item, amountCents }) =>
        typeof customerId === "string" && typeof item === "string" && Number.isSafeInteger(amountCents),
    ),
  },
  payments: {
    key,
    value: validJson<Payment>(
      "a payment with cardId, and the status accepted or declined",
      ({ cardId, status }) => typeof cardId === "string" && (status === "accepted" || status === "declined"),
    ),
  },
  customers: { key, value: validJson<Customer>("a customer with a name", ({ name }) => typeof name === "string") },
  paidOrders: { key, value: json<PaidOrder>() },
  fraudAlerts: { key, value: json<FraudAlert>() },
};
