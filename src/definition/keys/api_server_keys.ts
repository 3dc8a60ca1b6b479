import type { z } from "zod";
import { type Key, object, optional } from "./key.ts";
import { file } from "./file_key.ts";

function flagFile(
  meaning: string,
  example: string,
): z.ZodOptional<z.ZodType<string, string>> & Key {
  return optional(file("setting"), { meaning, example });
}

/** The keys of `apiServerFiles`. Each is a flag of the API server. */
export const apiServerFilesSchema = object({
  "authentication-config": flagFile(
    "An `AuthenticationConfiguration`, for logins with OIDC.",
    "./oidc.yaml",
  ),
  "oidc-ca-file": flagFile("The CA of the server in the flag `oidc-issuer-url`.", "./login-ca.pem"),
  "authorization-config": flagFile(
    "An `AuthorizationConfiguration`. It must have `Node` and `RBAC`.",
    "./authorizers.yaml",
  ),
  "audit-policy-file": flagFile(
    "An audit `Policy`, which replaces that of hakube.",
    "./audit.yaml",
  ),
  "admission-control-config-file": flagFile(
    "An `AdmissionConfiguration`, for example with defaults for Pod Security.",
    "./admission.yaml",
  ),
  "tracing-config-file": flagFile("A `TracingConfiguration`.", "./tracing.yaml"),
});

export type ApiServerFlag = keyof typeof apiServerFilesSchema.shape;
