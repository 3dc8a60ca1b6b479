/** Settings for the programs of Kubernetes. The real programs judge the same ones in tests/slow/nightly. */
export interface ProgramSettings {
  /** Default: kube-apiserver. */
  readonly program?: "kubelet";
  readonly flags?: Readonly<Record<string, string>>;
  /** The documents of `apiServerFiles`, by flag. */
  readonly files?: Readonly<Record<string, object>>;
}

/** What hakube says, settings with which the program does not start, and similar ones with which it does. */
type Pair = readonly [said: RegExp, wrong: ProgramSettings, right?: ProgramSettings];

const apiVersion = "apiserver.config.k8s.io/v1beta1";

const policy = (rule: object, version = "v1"): ProgramSettings => ({
  files: {
    "audit-policy-file": {
      apiVersion: `audit.k8s.io/${version}`,
      kind: "Policy",
      rules: [{ level: "Metadata" }, { level: "None", ...rule }],
    },
  },
});

const login = (issuer: object, username?: object, others = {}): ProgramSettings => ({
  files: {
    "authentication-config": {
      apiVersion,
      kind: "AuthenticationConfiguration",
      jwt: [{
        issuer: { url: "https://127.0.0.1:1", audiences: ["kubernetes"], ...issuer },
        claimMappings: { username: username ?? { claim: "email", prefix: "" } },
        ...others,
      }],
    },
  },
});

const authorizer = (last: object): ProgramSettings => ({
  files: {
    "authorization-config": {
      apiVersion,
      kind: "AuthorizationConfiguration",
      authorizers: [{ type: "Node", name: "node" }, { type: "RBAC", name: "rbac" }, last],
    },
  },
});

const webhook = (changes: object): ProgramSettings =>
  authorizer({
    type: "Webhook",
    name: "own",
    webhook: {
      timeout: "3s",
      subjectAccessReviewVersion: "v1",
      failurePolicy: "NoOpinion",
      connectionInfo: { type: "KubeConfigFile", kubeConfigFile: "/etc/own/webhook.conf" },
      ...changes,
    },
  });

const admission = (plugin: object, enabled = "EventRateLimit"): ProgramSettings => ({
  flags: { "enable-admission-plugins": enabled },
  files: {
    "admission-control-config-file": {
      apiVersion: "apiserver.config.k8s.io/v1",
      kind: "AdmissionConfiguration",
      plugins: [{ name: "EventRateLimit", ...plugin }],
    },
  },
});

const eventLimits = {
  apiVersion: "eventratelimit.admission.k8s.io/v1alpha1",
  kind: "Configuration",
  limits: [{ type: "Server", qps: 50, burst: 100 }],
};

const tracing = (fields: object): ProgramSettings => ({
  files: { "tracing-config-file": { apiVersion, kind: "TracingConfiguration", ...fields } },
});

const flag = (name: string, value: string): ProgramSettings => ({ flags: { [name]: value } });

const ofKubelet = (name: string, value: string): ProgramSettings => ({
  program: "kubelet",
  ...flag(name, value),
});

const oidc = { "oidc-issuer-url": "https://127.0.0.1:1", "oidc-client-id": "kubernetes" };

/** They hold from Kubernetes 1.34 to 1.37. */
export const stoppingSettings: readonly Pair[] = [
  [/"audit.k8s.io\/v1beta1", which .*; write audit.k8s.io\/v1$/, policy({}, "v1beta1"), policy({})],
  [/"Metadata".* in rules\[1\].level/, policy({ level: "metadata" })],
  [/lacks rules\[1\].level/, policy({ level: null })],
  [/a list in rules\[1\].verbs/, policy({ verbs: "get" }), policy({ verbs: ["get"] })],
  [/in rules\[1\].omitStages\[0\]/, policy({ omitStages: ["Received"] })],
  [/either nonResourceURLs/, policy({ nonResourceURLs: ["/a"], namespaces: ["a"] })],
  [/a prefix .* in jwt\[0\].claimMappings.username/, login({}, { claim: "email" }), login({})],
  [
    /either prefix or expression/,
    login({}, { expression: "claims.sub", prefix: "" }),
    login({}, { expression: "claims.sub" }),
  ],
  [/either claim or expression/, login({}, { claim: "sub", expression: "claims.sub" })],
  [/either claim or expression for username/, login({}, {})],
  [/either claim or expression/, login({}, undefined, { claimValidationRules: [{}] })],
  [/a url with https/, login({ url: "http://127.0.0.1:1" })],
  [/PEM certificate/, login({ certificateAuthority: "/etc/kubernetes/pki/ca.crt" })],
  [/lacks jwt\[0\].issuer.audiences/, login({ audiences: [] })],
  [
    /MatchAny/,
    login({ audiences: ["a", "b"] }),
    login({ audiences: ["a", "b"], audienceMatchPolicy: "MatchAny" }),
  ],
  [/"jwt\[0\].issuer.audience", .* did you mean "audiences"/, login({ audience: "a" })],
  [
    /lacks authorizers\[2\].name/,
    authorizer({ type: "AlwaysDeny" }),
    authorizer({ type: "AlwaysDeny", name: "alwaysdeny" }),
  ],
  [/type: Webhook/, authorizer({ type: "Webhook", name: "own" })],
  [/lacks authorizers\[2\].webhook.timeout/, webhook({ timeout: null })],
  [/no volume .* "\/etc\/own\/webhook.conf"/, webhook({})],
  [/a number in samplingRatePerMillion/, tracing({ samplingRatePerMillion: "1" }), tracing({})],
  [/has no apiVersion/, {
    files: { "authentication-config": { kind: "AuthenticationConfiguration" } },
  }],
  [
    /lacks the file "limits.yaml"/,
    admission({ path: "limits.yaml" }),
    admission({ path: "limits.yaml" }, "AlwaysPullImages"),
  ],
  [/EventRateLimit has no settings/, admission({}), admission({ configuration: eventLimits })],
  [/EventRateLimit has no settings/, flag("enable-admission-plugins", "EventRateLimit")],
  [/ImagePolicyWebhook has no settings/, flag("enable-admission-plugins", "ImagePolicyWebhook")],
  [
    /no volume .* "\/etc\/kubernetes\/ssl\/ca.pem"; .*apiServerFiles.oidc-ca-file/,
    { flags: { ...oidc, "oidc-ca-file": "/etc/kubernetes/ssl/ca.pem" } },
    { flags: { ...oidc, "oidc-ca-file": "/etc/ssl/certs/ca-certificates.crt" } },
  ],
  ...[
    "authentication-token-webhook-config-file",
    "client-ca-file",
    "egress-selector-config-file",
    "token-auth-file",
  ].map((name): Pair => [/no volume .*; .*apiServer.extraVolumes/, flag(name, "/etc/own/file")]),
  [/^warning: .* may not start, because no volume/, flag("service-account-key-file", "/etc/own/a")],
  [/without the argument "oidc-client-id"/, flag("oidc-issuer-url", oidc["oidc-issuer-url"])],
  [
    /without the argument "authorization-webhook-config-file"/,
    flag("authorization-mode", "Node,RBAC,Webhook"),
  ],
  [
    /1.34 removed the API version "networking.k8s.io\/v1alpha1"/,
    flag("runtime-config", "api/all=true,networking.k8s.io/v1alpha1=true"),
    flag("runtime-config", "api/alpha=false,apps/v1beta1=false,apiextensions.k8s.io/v1=true"),
  ],
  [
    /has no API version "settings.k8s.io\/v1alpha1"/,
    flag("runtime-config", "settings.k8s.io/v1alpha1"),
  ],
  [/"NodeSwap" is locked to true since Kubernetes 1.34/, flag("feature-gates", "kube:NodeSwap=0")],
  [/with event-ttl "7d"/, flag("event-ttl", "7d"), flag("event-ttl", "168h")],
  [/at most "2562047h"/, flag("event-ttl", "2562048h")],
  [/with request-timeout "60"/, flag("request-timeout", "60"), flag("min-request-timeout", "60")],
  [
    /write "1h" to/,
    flag("service-account-max-token-expiration", "1s"),
    flag("service-account-max-token-expiration", "1h"),
  ],
  [/TLS version "1.2"/, flag("tls-min-version", "1.2"), flag("tls-min-version", "VersionTLS13")],
  [
    /"NodeSwap" is locked/,
    ofKubelet("feature-gates", "NodeSwap=false"),
    ofKubelet("feature-gates", "NodeSwap=true"),
  ],
  [
    /label "node-role.kubernetes.io\/worker"/,
    ofKubelet("node-labels", "a=b,node-role.kubernetes.io/worker="),
    ofKubelet("node-labels", "my.node.kubernetes.io/a=b,topology.kubernetes.io/zone=a,myk8s.io/a="),
  ],
];
