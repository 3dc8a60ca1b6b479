import type { z } from "zod";
import { text } from "../text_formats.ts";
import { type Key, object, optional } from "./key.ts";

function file(meaning: string, example: string): z.ZodOptional<z.ZodType<string, string>> & Key {
  return optional(text("key-path"), { meaning, example });
}

/** The keys of `apiServerFiles`. Each is a flag of the API server. */
export const apiServerFilesSchema = object({
  "authentication-config": file(
    "An `AuthenticationConfiguration`, for logins with OIDC.",
    "./oidc.yaml",
  ),
  "oidc-ca-file": file("The CA of the server in the flag `oidc-issuer-url`.", "./login-ca.pem"),
  "authorization-config": file(
    "An `AuthorizationConfiguration`. It must have `Node` and `RBAC`.",
    "./authorizers.yaml",
  ),
  "audit-policy-file": file("An audit `Policy`, which replaces that of hakube.", "./audit.yaml"),
  "admission-control-config-file": file(
    "An `AdmissionConfiguration`, for example with defaults for Pod Security.",
    "./admission.yaml",
  ),
  "tracing-config-file": file("A `TracingConfiguration`.", "./tracing.yaml"),
});

export type ApiServerFlag = keyof typeof apiServerFilesSchema.shape;
