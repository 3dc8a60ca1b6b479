/** The chart or manifest of a preset, and the images that it needs. */
export interface PresetPin {
  readonly file: { readonly url: string; readonly sha256: string };
  /** Where its other versions are: a Helm repository that has this chart, or the releases of a project on GitHub. */
  readonly home: { readonly repository: string; readonly name: string } | {
    readonly github: string;
  };
  readonly images: string[];
}

/** Newer than the chart's own, because Traefik faces the internet. From docker-library/repo-info. */
export const traefikTag = "v3.7.20";

/**
 * The checksums of charts are those in each project's `index.yaml`. The manifest of local-path is in its Go module, and
 * `hack/build-install-yaml.sh` in the module of the Gateway API writes the released file. So does kustomize with
 * `manifests/install` of Flux. The checksum of cert-manager is the one on which several unrelated projects agree.
 */
export const presetPins = {
  metricsServer: {
    home: {
      repository: "https://kubernetes-sigs.github.io/metrics-server",
      name: "metrics-server",
    },
    file: {
      url:
        "https://github.com/kubernetes-sigs/metrics-server/releases/download/metrics-server-helm-chart-3.13.1/metrics-server-3.13.1.tgz",
      sha256: "084e6edb680cf4e2acc30bd496568c53fdf663cbacf6e17876b25785c35b7a13",
    },
    images: ["registry.k8s.io/metrics-server/metrics-server:v0.8.1"],
  },
  localPath: {
    home: { github: "rancher/local-path-provisioner" },
    file: {
      url:
        "https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.37/deploy/local-path-storage.yaml",
      sha256: "9781b39c24f3f651bd6d6e41b561e04e4904bbdb6d4f8c7a6009df3a702dcd65",
    },
    // Only a ConfigMap names the second one, which creates the directories.
    images: [
      "docker.io/rancher/local-path-provisioner:v0.0.37",
      "docker.io/library/busybox:latest",
    ],
  },
  metallb: {
    home: { repository: "https://metallb.github.io/metallb", name: "metallb" },
    file: {
      url:
        "https://github.com/metallb/metallb/releases/download/metallb-chart-0.16.1/metallb-0.16.1.tgz",
      sha256: "fb06bb584fcb7856f15733b2a6a2aff5b61b5c350687e341c163ae24a5938adc",
    },
    images: ["quay.io/metallb/controller:v0.16.1", "quay.io/metallb/speaker:v0.16.1"],
  },
  gatewayApi: {
    home: { github: "kubernetes-sigs/gateway-api" },
    file: {
      url:
        "https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.6.1/standard-install.yaml",
      sha256: "24d931f22abd8e40c973264319ead7cfa09d0fb7716b7ab1ee2ff174cb063a73",
    },
    images: [],
  },
  traefik: {
    home: { repository: "https://traefik.github.io/charts", name: "traefik" },
    file: {
      url: "https://traefik.github.io/charts/traefik/traefik-41.5.0.tgz",
      sha256: "30f8db73182019b2764179d7fc0a7efc9505670204f847ffc3a779bacaae3a1a",
    },
    images: [`docker.io/library/traefik:${traefikTag}`],
  },
  certManager: {
    home: { repository: "https://charts.jetstack.io", name: "cert-manager" },
    file: {
      url: "https://charts.jetstack.io/charts/cert-manager-v1.21.3.tgz",
      sha256: "9ec67938b2981d8b333af61b3fcf53e26b4f6f5deb7ccda3de4ea116bb373a17",
    },
    // Only a flag of the controller names the last one, which answers the challenges of ACME.
    images: [
      "quay.io/jetstack/cert-manager-controller:v1.21.3",
      "quay.io/jetstack/cert-manager-cainjector:v1.21.3",
      "quay.io/jetstack/cert-manager-webhook:v1.21.3",
      "quay.io/jetstack/cert-manager-startupapicheck:v1.21.3",
      "quay.io/jetstack/cert-manager-acmesolver:v1.21.3",
    ],
  },
  flux: {
    home: { github: "fluxcd/flux2" },
    file: {
      url: "https://github.com/fluxcd/flux2/releases/download/v2.9.5/install.yaml",
      sha256: "cc3dcd743af16215838b6937e1fce83745bf24c0dcc6c59737c59df15429caaf",
    },
    images: [
      "ghcr.io/fluxcd/source-controller:v1.9.5",
      "ghcr.io/fluxcd/kustomize-controller:v1.9.5",
      "ghcr.io/fluxcd/helm-controller:v1.6.4",
      "ghcr.io/fluxcd/notification-controller:v1.9.4",
      "ghcr.io/fluxcd/image-reflector-controller:v1.2.5",
      "ghcr.io/fluxcd/image-automation-controller:v1.2.5",
      "ghcr.io/fluxcd/source-watcher:v2.2.4",
    ],
  },
} satisfies Record<string, PresetPin>;

const versionPattern = /v?\d+\.\d+\.\d+/g;

/** Finds the version in the URL of a preset. */
export function presetVersion(url: string): string {
  return url.match(versionPattern)?.at(-1) ?? "";
}

/** Finds the preset that has this URL, in any version. */
export function presetWithUrl(url: string): PresetPin | undefined {
  return Object.values(presetPins).find(({ file }) =>
    file.url.replaceAll(versionPattern, "*") === url.replaceAll(versionPattern, "*")
  );
}

/** Where GitHub lists the latest releases of a project. */
export function githubReleases(project: string): string {
  return `https://api.github.com/repos/${project}/releases?per_page=100`;
}
