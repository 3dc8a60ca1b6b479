import { compareVersions } from "../version.ts";

/**
 * The fields of kubeadm's documents, by the Go type that has them, and then by their own type: `string`, `bool`, `int`,
 * `number`, `duration`, `quantity`, `any`, or another type here. `[]` means a list, and `{}` an object with any keys.
 *
 * Sources: kubeadm `v1beta4`, `k8s.io/kubelet/config/v1beta1` and `k8s.io/kube-proxy/config/v1alpha1`. For a new release
 * of Kubernetes, `tests/programs/kubernetes/kubeadm_fields_test.ts` lists what is missing.
 */
const fieldsByType: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  ClusterConfiguration: {
    Networking: "networking",
    string: `
      kubernetesVersion controlPlaneEndpoint certificatesDir imageRepository clusterName
      encryptionAlgorithm
    `,
    APIServer: "apiServer",
    ControlPlaneComponent: "controllerManager scheduler",
    DNS: "dns",
    Proxy: "proxy",
    "{}bool": "featureGates",
    duration: "certificateValidityPeriod caCertificateValidityPeriod",
  },
  InitConfiguration: {
    bool: "dryRun",
    NodeRegistrationOptions: "nodeRegistration",
    "[]string": "skipPhases",
    Patches: "patches",
    Timeouts: "timeouts",
  },
  JoinConfiguration: {
    bool: "dryRun",
    NodeRegistrationOptions: "nodeRegistration",
    string: "caCertPath",
    "[]string": "skipPhases",
    Patches: "patches",
    Timeouts: "timeouts",
  },
  KubeletConfiguration: {
    bool: `
      enableServer rotateCertificates serverTLSBootstrap enableDebuggingHandlers
      enableContentionProfiling cgroupsPerQOS singleProcessOOMKill runOnce cpuCFSQuota
      serializeImagePulls mergeDefaultEvictionSettings enableControllerAttachDetach
      protectKernelDefaults makeIPTablesUtilChains failSwapOn kernelMemcgNotification
      enableSystemLogHandler enableSystemLogQuery enableProfilingHandler
      enableDebugFlagsHandler seccompDefault registerNode localStorageCapacityIsolation
      failCgroupV1
    `,
    string: `
      staticPodPath podLogsDir staticPodURL address tlsCertFile tlsPrivateKeyFile
      tlsMinVersion imagePullCredentialsVerificationPolicy healthzBindAddress clusterDomain
      kubeletCgroups systemCgroups cgroupRoot cgroupDriver cpuManagerPolicy
      memoryManagerPolicy topologyManagerPolicy topologyManagerScope hairpinMode podCIDR
      resolvConf contentType containerLogMaxSize configMapAndSecretChangeDetectionStrategy
      reservedSystemCPUs showHiddenMetricsForVersion systemReservedCgroup kubeReservedCgroup
      volumePluginDir providerID memoryReservationPolicy containerRuntimeEndpoint
      imageServiceEndpoint clientCertificateKeyAlgorithm serverCertificateKeyAlgorithm
    `,
    duration: `
      syncFrequency fileCheckFrequency httpCheckFrequency streamingConnectionIdleTimeout
      nodeStatusUpdateFrequency nodeStatusReportFrequency imageMinimumGCAge
      imageMaximumGCAge volumeStatsAggPeriod cpuManagerReconcilePeriod runtimeRequestTimeout
      cpuCFSQuotaPeriod evictionPressureTransitionPeriod containerLogMonitorInterval
      shutdownGracePeriod shutdownGracePeriodCriticalPods
    `,
    "{}[]string": "staticPodURLHeader",
    int: `
      port readOnlyPort registryPullQPS registryBurst eventRecordQPS eventBurst healthzPort
      oomScoreAdj nodeLeaseDurationSeconds imageGCHighThresholdPercent
      imageGCLowThresholdPercent maxPods podPidsLimit nodeStatusMaxImages maxOpenFiles
      kubeAPIQPS kubeAPIBurst maxParallelImagePulls evictionMaxPodGracePeriod podsPerCore
      iptablesMasqueradeBit iptablesDropBit containerLogMaxFiles containerLogMaxWorkers
    `,
    "[]string": `
      tlsCipherSuites preloadedImagesVerificationAllowlist clusterDNS enforceNodeAllocatable
      allowedUnsafeSysctls
    `,
    "[]int": "tlsCurvePreferences",
    KubeletAuthentication: "authentication",
    KubeletAuthorization: "authorization",
    "{}string": `
      cpuManagerPolicyOptions topologyManagerPolicyOptions qosReserved evictionHard
      evictionSoft evictionSoftGracePeriod evictionMinimumReclaim systemReserved
      kubeReserved defaultPodSysctls
    `,
    "{}bool": "featureGates",
    MemorySwapConfiguration: "memorySwap",
    LoggingConfiguration: "logging",
    "[]ShutdownGracePeriodByPodPriority": "shutdownGracePeriodByPodPriority",
    CrashLoopBackOffConfig: "crashLoopBackOff",
    "[]MemoryReservation": "reservedMemory",
    number: "memoryThrottlingFactor",
    "[]Taint": "registerWithTaints",
    TracingConfiguration: "tracing",
    UserNamespaces: "userNamespaces",
  },
  KubeProxyConfiguration: {
    "{}bool": "featureGates",
    ClientConnectionConfiguration: "clientConnection",
    LoggingConfiguration: "logging",
    string: `
      hostnameOverride bindAddress healthzBindAddress metricsBindAddress
      showHiddenMetricsForVersion mode detectLocalMode clusterCIDR portRange
    `,
    bool: "bindAddressHardFail enableProfiling windowsRunAsService",
    KubeProxyIPTablesConfiguration: "iptables",
    KubeProxyIPVSConfiguration: "ipvs",
    KubeProxyNFTablesConfiguration: "nftables",
    KubeProxyWinkernelConfiguration: "winkernel",
    DetectLocalConfiguration: "detectLocal",
    "[]string": "nodePortAddresses",
    int: "oomScoreAdj",
    KubeProxyConntrackConfiguration: "conntrack",
    duration: "configSyncPeriod",
  },
  Networking: {
    string: "serviceSubnet podSubnet dnsDomain",
  },
  APIServer: {
    "[]Arg": "extraArgs",
    "[]HostPathMount": "extraVolumes",
    "[]EnvVar": "extraEnvs",
    "[]string": "certSANs",
  },
  ControlPlaneComponent: {
    "[]Arg": "extraArgs",
    "[]HostPathMount": "extraVolumes",
    "[]EnvVar": "extraEnvs",
  },
  DNS: {
    string: "imageRepository imageTag",
    bool: "disabled",
  },
  Proxy: {
    bool: "disabled",
  },
  NodeRegistrationOptions: {
    string: "name criSocket imagePullPolicy",
    "[]Taint": "taints",
    "[]Arg": "kubeletExtraArgs",
    "[]string": "ignorePreflightErrors",
    bool: "imagePullSerial",
  },
  Patches: {
    string: "directory",
  },
  Timeouts: {
    duration: `
      controlPlaneComponentHealthCheck kubeletHealthCheck kubernetesAPICall etcdAPICall
      tlsBootstrap discovery upgradeManifests
    `,
  },
  KubeletAuthentication: {
    KubeletX509Authentication: "x509",
    KubeletWebhookAuthentication: "webhook",
    KubeletAnonymousAuthentication: "anonymous",
  },
  KubeletAuthorization: {
    string: "mode",
    KubeletWebhookAuthorization: "webhook",
  },
  MemorySwapConfiguration: {
    string: "swapBehavior",
  },
  LoggingConfiguration: {
    string: "format",
    any: "flushFrequency", // a duration, or a number of nanoseconds
    int: "verbosity",
    "[]VModuleItem": "vmodule",
    FormatOptions: "options",
  },
  ShutdownGracePeriodByPodPriority: {
    int: "priority shutdownGracePeriodSeconds",
  },
  CrashLoopBackOffConfig: {
    duration: "maxContainerRestartPeriod",
  },
  MemoryReservation: {
    int: "numaNode",
    "{}quantity": "limits",
  },
  Taint: {
    string: "key value effect timeAdded",
  },
  TracingConfiguration: {
    string: "endpoint",
    int: "samplingRatePerMillion",
  },
  UserNamespaces: {
    int: "idsPerPod",
  },
  ClientConnectionConfiguration: {
    string: "kubeconfig acceptContentTypes contentType",
    number: "qps",
    int: "burst",
  },
  KubeProxyIPTablesConfiguration: {
    int: "masqueradeBit",
    bool: "masqueradeAll localhostNodePorts",
    duration: "syncPeriod minSyncPeriod",
  },
  KubeProxyIPVSConfiguration: {
    duration: "syncPeriod minSyncPeriod tcpTimeout tcpFinTimeout udpTimeout",
    string: "scheduler",
    "[]string": "excludeCIDRs",
    bool: "strictARP",
  },
  KubeProxyNFTablesConfiguration: {
    int: "masqueradeBit",
    bool: "masqueradeAll",
    duration: "syncPeriod minSyncPeriod",
  },
  KubeProxyWinkernelConfiguration: {
    string: "networkName sourceVip rootHnsEndpointName",
    bool: "enableDSR forwardHealthCheckVip",
  },
  DetectLocalConfiguration: {
    string: "bridgeInterface interfaceNamePrefix",
  },
  KubeProxyConntrackConfiguration: {
    int: "maxPerCore min",
    duration: "tcpEstablishedTimeout tcpCloseWaitTimeout udpTimeout udpStreamTimeout",
    bool: "tcpBeLiberal",
  },
  Arg: {
    string: "name value",
  },
  HostPathMount: {
    string: "name hostPath mountPath pathType",
    bool: "readOnly",
  },
  EnvVar: {
    string: "name value",
    any: "valueFrom",
  },
  KubeletX509Authentication: {
    string: "clientCAFile",
  },
  KubeletWebhookAuthentication: {
    bool: "enabled",
    duration: "cacheTTL",
  },
  KubeletAnonymousAuthentication: {
    bool: "enabled",
  },
  KubeletWebhookAuthorization: {
    duration: "cacheAuthorizedTTL cacheUnauthorizedTTL",
  },
  VModuleItem: {
    string: "filePattern",
    int: "verbosity",
  },
  FormatOptions: {
    TextOptions: "text",
    JSONOptions: "json",
  },
  TextOptions: {
    bool: "splitStream",
    quantity: "infoBufferSize",
  },
  JSONOptions: {
    bool: "splitStream",
    quantity: "infoBufferSize",
  },
};

/** The first release that has a field, unless all releases of the catalog have it. */
export const newFields: Readonly<Record<string, string>> = {
  crashLoopBackOff: "1.32",
  singleProcessOOMKill: "1.32",
  imagePullCredentialsVerificationPolicy: "1.33",
  mergeDefaultEvictionSettings: "1.33",
  preloadedImagesVerificationAllowlist: "1.33",
  userNamespaces: "1.33",
  memoryReservationPolicy: "1.36",
  tlsCurvePreferences: "1.36",
  defaultPodSysctls: "1.37",
  clientCertificateKeyAlgorithm: "1.38",
  serverCertificateKeyAlgorithm: "1.38",
};

const typesByField = new Map(
  Object.entries(fieldsByType).map(([name, fields]) => [
    name,
    new Map(
      Object.entries(fields).flatMap(([type, names]) =>
        names.trim().split(/\s+/).map((field) => [field, type] as const)
      ),
    ),
  ]),
);

/** Returns the type of each field of a Go type; undefined for types without fields, such as `string`. */
export function fieldTypes(type: string): ReadonlyMap<string, string> | undefined {
  return typesByField.get(type);
}

/** Returns the type of one field or key of an object; undefined if kubeadm does not know it. */
export function fieldType(parentType: string, key: string): string | undefined {
  return parentType.startsWith("{}") ? parentType.slice(2) : fieldTypes(parentType)?.get(key);
}

/** Returns the first release with a top-level field, if it is newer than this minor release. */
export function laterRelease(key: string, release: string): string | undefined {
  const since = Object.hasOwn(newFields, key) ? newFields[key] : undefined;
  return since !== undefined && compareVersions(release, since) < 0 ? since : undefined;
}

/** The name of a document's Go type, which is also its `kind`. */
export function goType(document: string): string {
  return document.charAt(0).toUpperCase() + document.slice(1);
}
