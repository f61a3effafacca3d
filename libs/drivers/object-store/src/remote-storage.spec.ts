import { tmpdir } from "node:os";
import { join } from "node:path";
import { openRemoteStorage } from "./remote-storage";

const configOf = (values: Record<string, string>) => ({
  string: (key: string) => values[key.replace("moldau.remote.storage.", "")] ?? "",
});

it.each<Record<string, string>>([
  { url: "file://bucket?relative" },
  { url: "gs://bucket" },
  { url: "https://s3.example.org/bucket" },
  { url: "bucket", endpoint: "https://s3.example.org" },
])("names the configuration keys if the location is %j", async (values) => {
  await expect(openRemoteStorage(configOf(values))).rejects.toThrow(
    "moldau.remote.storage.url must be s3://BUCKET/PREFIX",
  );
});

it("names its own key among the places that have no credentials", async () => {
  const absent = join(tmpdir(), "moldau-no-such-file");
  const env = { AWS_EC2_METADATA_DISABLED: "true", AWS_CONFIG_FILE: absent, AWS_SHARED_CREDENTIALS_FILE: absent };
  const replaced = jest.replaceProperty(process, "env", env);
  try {
    const store = await openRemoteStorage(
      configOf({ url: "s3://bucket", endpoint: "http://127.0.0.1:1", addressing: "auto" }),
    );
    await expect(store.get("key")).rejects.toThrow("no credentials for S3 in moldau.remote.storage.access.key.id,");
    store.close();
  } finally {
    replaced.restore();
  }
});
