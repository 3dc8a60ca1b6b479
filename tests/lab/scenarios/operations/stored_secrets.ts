import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { until } from "../../../support/until.ts";

/** Creates the Secret `old` with a password, and `token` with the token of a service account. */
export async function createSecrets(admin: Administrator): Promise<void> {
  await expectSuccess(
    admin.kubectl("create", "secret", "generic", "old", "--from-literal=key=old"),
  );
  await admin.apply(JSON.stringify({
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/service-account-token",
    metadata: { name: "token", annotations: { "kubernetes.io/service-account.name": "default" } },
  }));
  await until(
    60,
    "a token",
    async () => await readSecret(admin, "token", "token") ? undefined : "none",
  );
}

export async function readSecret(
  admin: Administrator,
  secret: string,
  key: string,
): Promise<string> {
  const words = ["get", "secret", secret, `--output=jsonpath={.data.${key}}`];
  return atob(await expectSuccess(admin.kubectl(...words)));
}
