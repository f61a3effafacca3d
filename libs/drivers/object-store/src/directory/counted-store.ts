import type { Body, ObjectStore } from "../object-store";
import type { RequestListener, StoreOperation, StoreRequest } from "../requests";

type Bytes = Pick<StoreRequest, "sentBytes" | "receivedBytes">;

/** Reports each call of a directory store as one request, so that its metrics look like those of a bucket. */
export function countedStore(store: ObjectStore, onRequest: RequestListener): ObjectStore {
  function begin(operation: StoreOperation) {
    const startMs = performance.now();
    const request = { operation, outcome: "ok" as StoreRequest["outcome"], sentBytes: 0, receivedBytes: 0 };
    return { request, end: () => onRequest({ durationMs: performance.now() - startMs, ...request }) };
  }

  async function call<T>(operation: StoreOperation, work: (bytes: Bytes) => Promise<T>): Promise<T> {
    const { request, end } = begin(operation);
    try {
      return await work(request);
    } catch (error) {
      request.outcome = "error";
      throw error;
    } finally {
      end();
    }
  }

  async function* stream<T>(operation: StoreOperation, items: AsyncIterable<T>): AsyncGenerator<T> {
    const { request, end } = begin(operation);
    try {
      for await (const item of items) {
        if (item instanceof Uint8Array) request.receivedBytes += item.length;
        yield item;
      }
    } catch (error) {
      request.outcome = "error";
      throw error;
    } finally {
      end();
    }
  }

  return {
    ...store,
    read: (key, options) => stream("get", store.read(key, options)),
    list: (prefix, options) => stream("list", store.list(prefix, options)),
    get: (key, options) =>
      call("get", async (bytes) => {
        const found = await store.get(key, options);
        bytes.receivedBytes = found?.length ?? 0;
        return found;
      }),
    getVersioned: (key, options) =>
      call("get", async (bytes) => {
        const found = await store.getVersioned(key, options);
        bytes.receivedBytes = found?.bytes.length ?? 0;
        return found;
      }),
    put: (key, body, options) => call("put", (bytes) => store.put(key, counted(body, bytes), options)),
    swap: (key, body, options) =>
      call("put", (bytes) => {
        bytes.sentBytes = body.length;
        return store.swap(key, body, options);
      }),
    delete: (key, options) => call("delete", () => store.delete(key, options)),
    deleteMany: (keys, options) => call("delete", () => store.deleteMany(keys, options)),
  };
}

async function* counted(body: Body, bytes: Bytes): AsyncGenerator<Uint8Array> {
  for await (const chunk of Symbol.asyncIterator in body ? body : [body]) {
    bytes.sentBytes += chunk.length;
    yield chunk;
  }
}
