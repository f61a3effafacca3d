import { identityUri, parseIdentityUri } from "./node-identity";

it.each(["4L6g3nShT-eMCtK--X86sw", "ab+/3n==", "my cluster, Köln", "any", undefined])(
  "keeps the cluster id %s",
  (clusterId) => {
    const identity = { clusterId, roles: ["broker" as const], nodeId: 1 };
    expect(parseIdentityUri(identityUri(identity))).toEqual(identity);
  },
);
