// The keys that describe each kind of store.
import type { ConfigOf } from "@moldau/connect";
import { checkHttpUrl, tlsKeys } from "@moldau/connectors-kit";

const group = "Store";

export const ROLE_PROVIDER = "io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider";

export const s3Keys = {
  "s3.bucket.name": {
    type: "string",
    required: true,
    check: (name: string) => (/^\w[\w.-]*$/.test(name) ? undefined : "The value must be the name of a bucket."),
    group,
    documentation: "The bucket, which must exist.",
  },
  "s3.region": {
    type: "string",
    importance: "high",
    group,
    documentation: "The bucket's region. The default is the worker's `AWS_REGION` or AWS profile.",
  },
  "store.url": {
    type: "string",
    check: (url: string) => (url === "" ? undefined : checkHttpUrl(url)),
    group,
    documentation: "The endpoint of a store other than AWS, such as MinIO.",
  },
  "s3.proxy.url": {
    type: "string",
    check: (url: string) => (url === "" ? undefined : checkHttpUrl(url)),
    importance: "low",
    group,
    documentation: "An HTTP proxy, instead of the worker's `HTTPS_PROXY`. A loopback endpoint never uses a proxy.",
  },
  "s3.proxy.user": { type: "string", importance: "low", group, documentation: "The user name for the proxy." },
  "s3.proxy.password": { type: "password", importance: "low", group, documentation: "The password for the proxy." },
  "s3.path.style.access.enabled": {
    type: "boolean",
    importance: "low",
    group,
    documentation: "Whether the bucket's name is in the path or in the host name. By default it is detected.",
  },
  "aws.access.key.id": {
    type: "string",
    group,
    replacesWorkerCredentials: true,
    documentation:
      "The access key. Without it, the worker's AWS credentials are used, which only an administrator may choose.",
  },
  "aws.secret.access.key": { type: "password", group, documentation: "The secret of the access key." },
  "aws.session.token": { type: "password", importance: "low", group, documentation: "The token of a temporary key." },
  "s3.credentials.provider.class": {
    type: "class",
    values: [
      "com.amazonaws.auth.DefaultAWSCredentialsProviderChain",
      "software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider",
      ROLE_PROVIDER,
    ],
    importance: "low",
    group,
    documentation: "Not needed: AWS's default chain is used, followed by the role if there is one.",
  },
  "s3.credentials.provider.sts.role.arn": { type: "string", group, documentation: "A role to assume." },
  "s3.credentials.provider.sts.role.session.name": {
    type: "string",
    importance: "low",
    group,
    documentation: "The name of the role's session.",
  },
  "s3.credentials.provider.sts.role.external.id": {
    type: "password",
    importance: "low",
    group,
    documentation: "The external ID that the role requires.",
  },
  "s3.ssea.name": {
    type: "string",
    values: ["AES256", "aws:kms"],
    importance: "low",
    group,
    documentation: "The server-side encryption of new objects. The default is the bucket's.",
  },
  "s3.sse.kms.key.id": {
    type: "string",
    check: (id: string) => (/^[!-~]*$/.test(id) ? undefined : "The value must be the ID, alias or ARN of a key."),
    importance: "low",
    group,
    documentation: "The key for `aws:kms`.",
  },
  "s3.acl.canned": {
    type: "string",
    values: [
      "private",
      "public-read",
      "public-read-write",
      "authenticated-read",
      "aws-exec-read",
      "bucket-owner-read",
      "bucket-owner-full-control",
      "log-delivery-write",
    ],
    importance: "low",
    group,
    documentation: "The canned ACL of new objects.",
  },
  "s3.part.size": {
    type: "int",
    default: 8 << 20,
    min: 5 << 20,
    importance: "low",
    group,
    documentation: "The size of the parts of a multipart upload. No memory is reserved for it.",
  },
} as const;

export const hdfsKeys = {
  "hdfs.url": {
    type: "list",
    required: true,
    aliases: ["store.url"],
    check: (urls: string[]) =>
      urls.every((url) => /^(s?webhdfs|https?):\/\/[^@?#]+$/.test(url) && URL.canParse(url))
        ? undefined
        : "The connector uses WebHDFS. Name the NameNode's HTTP address, such as webhdfs://namenode:9870.",
    group,
    documentation:
      "The NameNode or HttpFS server as `webhdfs://HOST:PORT[/FOLDER]`, or `swebhdfs://` for TLS. With high availability, list all NameNodes.",
  },
  "hdfs.user": { type: "string", group, documentation: "The user name for Hadoop's simple authentication." },
  "hdfs.delegation.token": { type: "password", group, documentation: "A delegation token, for a secured cluster." },
  "hdfs.request.timeout.ms": {
    type: "int",
    default: 120_000,
    min: 1,
    importance: "low",
    group,
    documentation: "The time limit for one request, including the upload of a file.",
  },
  ...tlsKeys("hdfs."),
} as const;

export const directoryKeys = {
  directory: {
    type: "string",
    required: true,
    group,
    documentation: "The directory, which the worker must allow. Every worker must see the same files in it.",
  },
} as const;

export type S3Config = ConfigOf<typeof s3Keys>;
export type HdfsConfig = ConfigOf<typeof hdfsKeys>;
export type DirectoryConfig = ConfigOf<typeof directoryKeys>;
