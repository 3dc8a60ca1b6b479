import * as z from "zod";
import { text } from "../text_formats.ts";
import { object, optional } from "./key.ts";
import { file } from "./file_key.ts";

/** The keys of `podNetwork`. */
export const podNetworkSchema = object({
  provider: optional(file("hook"), {
    meaning: "`flannel`, `calico`, `cilium`, `weave`, the path of your own script, or `none`. " +
      "This is another name for `hooks.networkProvider`.",
    otherwise: "`hooks.networkProvider`",
    example: "flannel",
    fixed: true,
  }),
  version: optional(text("version"), {
    meaning: "Version of the pod network. To upgrade it, change this and run `hakube apply`.",
    otherwise: "a new cluster gets the one that comes with hakube, and a running one keeps its own",
    example: "0.28.11",
  }),
  sha256: optional(text("sha256"), {
    meaning: "Checksum of the manifest or chart. Needed for a version that hakube does not know.",
    otherwise: "that of the released file",
    example: "ce933683a1bcb3c128f6530ab35a4938e997dbbedb79aca962add63189330fb3",
  }),
  images: optional(z.array(text("image")), {
    meaning: "Images that hakube does not know, for `hakube images`, `pack` and `preflight`: all " +
      "those of your own `version`, and those that `values` turn on. This changes no pod.",
    example: ["quay.io/cilium/hubble-relay:v1.20.2"],
  }),
  networkPolicies: optional(z.boolean(), {
    meaning: "Enforce NetworkPolicies with flannel. The other networks always do.",
    otherwise: "`false` with flannel",
    example: true,
  }),
  encryption: optional(z.enum(["none", "wireguard"]), {
    meaning: "Encrypt the traffic of pods between nodes. Only for flannel and Cilium.",
    default: "none",
    example: "wireguard",
    fixed: true,
  }),
  replaceKubeProxy: optional(z.boolean(), {
    meaning: "Let Cilium implement Services, and install no kube-proxy.",
    default: false,
    example: true,
    fixed: true,
  }),
  values: optional(z.record(z.string(), z.unknown()), {
    meaning: "Merged into those of hakube: flannel's `net-conf.json`, the values of Cilium's " +
      "chart, or the environment of Calico or Weave. They are not kept secret.",
    example: { Backend: { DirectRouting: true } },
  }),
});
