import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

Deno.test("checkCertificates() accepts 1 to 100 years and warns above 10", () => {
  const rules = (etcdCACertExpiry: string) => brokenRules({ etcdCACertExpiry });
  deepEqual(rules("8759h"), ["duration-range /etcdCACertExpiry"]);
  deepEqual(rules("8760h"), []);
  deepEqual(rules("87600h"), []);
  deepEqual(rules("175200h"), ["warning:long-lived-ca /etcdCACertExpiry"]);
  deepEqual(rules("999999999h"), ["duration-range /etcdCACertExpiry"]);
});

Deno.test("checkCertificates() rejects the same name for CA and client, also with a default", () => {
  const names = { etcdCACommonName: "same", etcdClientCommonName: "same" };
  deepEqual(brokenRules(names), ["duplicate-common-name /etcdClientCommonName"]);
  deepEqual(brokenRules({ etcdCACommonName: "etcd-client", etcdClientCommonName: undefined }), [
    "duplicate-common-name /etcdCACommonName",
  ]);
});
