import { openRemoteStorage } from "./remote-storage";

it.each<Record<string, string>>([
  { url: "file://bucket?relative" },
  { url: "gs://bucket" },
  { url: "https://s3.example.org/bucket" },
  { url: "bucket", endpoint: "https://s3.example.org" },
])("names the configuration keys if the location is %j", async (values) => {
  const config = { string: (key: string) => values[key.replace("moldau.remote.storage.", "")] ?? "" };
  await expect(openRemoteStorage(config)).rejects.toThrow("moldau.remote.storage.url must be s3://BUCKET/PREFIX");
});
