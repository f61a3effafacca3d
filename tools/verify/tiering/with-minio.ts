import { hasMinio, MinioServer } from "../../support/minio/minio-server";
import { describeUnless } from "../../support/suites";

/** Declares tests that share a new MinIO. */
export function describeWithMinio(name: string, declare: (minio: () => MinioServer) => void): void {
  describeUnless(!hasMinio() && "minio is not on PATH")(name, () => {
    let minio: MinioServer;
    beforeAll(async () => (minio = await MinioServer.start()));
    afterAll(() => minio.stop());
    declare(() => minio);
  });
}
