import * as z from "zod";
import { jsonDocument } from "../../../json_document.ts";

export const knownHostsDocument = jsonDocument("KnownHosts", {
  commands: ["known-hosts forget"],
  meaning: "Host keys were removed from the assets.",
}, {
  node: z.string().describe("Name of the node or jump host."),
  forgotten: z.int().describe("Number of removed keys."),
});

export const userDataDocument = jsonDocument("UserData", {
  commands: ["user-data"],
  meaning: "User data for machines that join by themselves.",
}, {
  expires: z.iso.datetime().describe("When machines can no longer join with it."),
  compressedSize: z.int().describe("Size in bytes after `gzip -9`. EC2 accepts 16384."),
  userData: z.string().describe("The script for cloud-init. It contains a credential."),
});

export const kubeconfigWrittenDocument = jsonDocument("KubeconfigWritten", {
  commands: ["kubeconfig"],
  meaning:
    "Printed with `--output` and `--merge`. Otherwise, the command prints the kubeconfig as JSON, with " +
    "`apiVersion` `v1` and `kind` `Config`.",
}, {
  path: z.string().describe("The file."),
  context: z.string().describe("Name of the context for `kubectl --context`."),
  server: z.string().describe("URL of the Kubernetes API."),
  expires: z.iso.datetime().describe("When the certificate expires."),
  backup: z.string().optional().describe("With `--merge`: a copy of the file as it was."),
});

export const tunnelDocument = jsonDocument("Tunnel", {
  commands: ["tunnel"],
  meaning: "Printed when the tunnel is ready, and each time that it changes its master.",
}, {
  server: z.string().describe("URL of the Kubernetes API on this machine."),
  master: z.string().optional().describe(
    "The master that gets new connections. Absent while none is ready.",
  ),
  reason: z.string().optional().describe("Why the master before it is out of use."),
});
