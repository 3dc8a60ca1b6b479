import type { AddonInput } from "../../definition/keys/addon_keys.ts";

const name = "traefik";
const image = "docker.io/library/traefik:v3.7.13";
const metadata = { name };
const labels = { app: name };
const rbac = "rbac.authorization.k8s.io";
const gateways = "gateway.networking.k8s.io";
const read = ["get", "list", "watch"];

const rights = [
  { apiVersion: "v1", kind: "ServiceAccount", metadata },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata,
    rules: [
      {
        apiGroups: [""],
        resources: ["namespaces", "services", "secrets", "configmaps"],
        verbs: read,
      },
      { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: read },
      { apiGroups: [gateways], resources: ["*"], verbs: read },
      { apiGroups: [gateways], resources: ["*/status"], verbs: ["update"] },
    ],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata,
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name },
    subjects: [{ kind: "ServiceAccount", name, namespace: name }],
  },
];

const container = {
  name,
  image,
  args: [
    "--entrypoints.web.address=:80",
    "--entrypoints.websecure.address=:443",
    "--entrypoints.traefik.address=:8080",
    "--ping",
    "--providers.kubernetesgateway",
    `--providers.kubernetesgateway.statusaddress.service.name=${name}`,
    `--providers.kubernetesgateway.statusaddress.service.namespace=${name}`,
    "--global.checknewversion=false",
  ],
  readinessProbe: { httpGet: { path: "/ping", port: 8080 }, periodSeconds: 2 },
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
};

const pod = {
  serviceAccountName: name,
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 65532,
    seccompProfile: { type: "RuntimeDefault" },
    sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "0" }],
  },
  containers: [container],
};

/** Traefik as the controller of the Gateway API, and a gateway for HTTP that routes of all namespaces can use. */
export const traefik: AddonInput = {
  name,
  namespace: name,
  manifest: [
    ...rights,
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: {
        replicas: 2,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: pod },
      },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: {
        type: "LoadBalancer",
        selector: labels,
        ports: [{ name: "http", port: 80 }, { name: "https", port: 443 }],
      },
    },
    {
      apiVersion: `${gateways}/v1`,
      kind: "GatewayClass",
      metadata,
      spec: { controllerName: "traefik.io/gateway-controller" },
    },
    {
      apiVersion: `${gateways}/v1`,
      kind: "Gateway",
      metadata,
      spec: {
        gatewayClassName: name,
        listeners: [
          {
            name: "http",
            protocol: "HTTP",
            port: 80,
            allowedRoutes: { namespaces: { from: "All" } },
          },
        ],
      },
    },
  ],
  images: [image],
};
