import * as z from "zod";
import { durationPattern } from "../formats/duration.ts";
import { ipv4Source, ipv6Source, normalizeAddresses } from "./address.ts";
import { machineTextFormats } from "./machine_text_formats.ts";

/**
 * The format of a string in the definition. Every string that can reach a shell, a path, a configuration file
 * or an SSH option has a format that lists the allowed characters.
 */
export interface TextFormat {
  readonly pattern: RegExp;
  /** Completes the sentence `sshHost "x" is not ...`. */
  readonly expected: string;
  /** The name of the rule in problems, if it is not that of the format. */
  readonly rule?: string;
  /** Hints for common mistakes. The first matching pattern wins. */
  readonly advice?: readonly (readonly [RegExp, string | ((text: string) => string)])[];
}

// Regular expression sources for the formats below.

/** A lowercase label of a DNS name (RFC 1123). */
const label = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";

const subdomain = `${label}(?:\\.${label})*`;

const anyCaseLabel = "[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?";

// The last label must not be a number: some programs would read the name as an IPv4 address.
const dnsName = `(?:${anyCaseLabel}\\.)*(?!\\d+(?![A-Za-z0-9-]))${anyCaseLabel}`;

/** An IPv4 address or a DNS name. */
const host = `(?:${ipv4Source}|${dnsName})`;

/** The same, or an IPv6 address in brackets. */
const urlHost = `(?:${host}|\\[${ipv6Source}\\])`;

const ipv4Prefix = "(?:3[0-2]|[12]?\\d)";
const ipv6Prefix = "(?:12[0-8]|1[01]\\d|[1-9]?\\d)";

const port = "(?:[1-9]\\d{0,3}|[1-5]\\d{4}|6[0-4]\\d{3}|65[0-4]\\d{2}|655[0-2]\\d|6553[0-5])";

/** Also accepts users of a domain, such as `ann@corp.example` and `CORP\ann`. As in ssh, the last character is not `\`. */
const sshUser = "[A-Za-z0-9_](?:[A-Za-z0-9_.@+=:~#\\\\-]{0,126}[A-Za-z0-9_.@+=:~#-])?";

/** Like sshHost, this can be a Host of ~/.ssh/config. */
const jumpHost = `(?:${sshUser}@)?(?:[A-Za-z0-9][A-Za-z0-9._-]*|\\[${ipv6Source}\\])(?::${port})?`;

/** The name part of a Kubernetes label key, and a label value. */
const labelName = "[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?";

/** One part of a path below the assets directory. */
const directoryName = "[A-Za-z0-9_][A-Za-z0-9._-]{0,63}";

// Hints that several formats share.

const bracketsAdvice = [
  /^(?:https?:\/\/)?[0-9a-fA-F]*:[0-9a-fA-F]*:/,
  "write an IPv6 address in brackets: [fd00::1]",
] as const;

/** YAML reads brackets without quotes as a list. */
const endpointAdvice = [
  /^[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*$/i,
  (text: string) =>
    `write an IPv6 address in brackets and quotes: "[${text}]", or "[ADDRESS]:PORT"`,
] as const;

const versionAdvice = [
  [/^v\d/, 'remove the "v"'],
  [/^\d+\.\d+(?:\.[x*])?$/, "add the patch version (the third number)"],
  [/^(?:stable|latest)/, "write its three numbers, or remove the key to get the default"],
] as const;

const zerosAdvice = [
  /^(?=(?:\d+\.){3}\d)(?:\d+\.){0,3}0\d/,
  "remove the zeros at the start of the numbers: some programs read 010 as 8",
] as const;

const contentAdvice = [
  /^(?:-----BEGIN|#!)/,
  "write the path of a file, not its content",
] as const;

const orderAdvice = [
  /^[^,]*:[^,]*,[^:]+$/,
  "write the IPv4 part first, then the IPv6 part",
] as const;

const schemeAdvice = [/^[a-z]+:\/\//, "remove the scheme, such as https://"] as const;

const lowercaseAdvice = [/[A-Z]/, "use lowercase letters"] as const;

const portAdvice = [
  new RegExp(`:(?!${port}(?!\\d))\\d+(?:[/,]|$)`),
  "a port must be from 1 to 65535",
] as const;

const underscoreAdvice = [/_/, 'use "-" instead of "_"'] as const;

const hostUnderscoreAdvice = [
  /_/,
  'names in certificates cannot contain "_": use another name',
] as const;

const addressAdvice = [
  zerosAdvice,
  [/%/, "write an address that works without a zone"],
  [/:\d+\.\d+\.\d+\.\d+$/, "write only the IPv4 address"],
  [/^[\da-f.:]+\/\d+$/i, "remove the prefix length"],
  [/^[\d.]+-[\d.]+$/, "write each address of the range"],
  [/@/, "put the user into sshLoginUser"],
  [/\]:\d+$|^[^:]+:\d+$/, "put the port into sshPort"],
  [/[[\]]/, "remove the brackets"],
  [/^(?=.*[A-Za-z])[A-Za-z0-9.-]+$/, "write the IP address here, and put the name into sshHost"],
] as const;

const loginAdvice = [
  /^[a-z0-9+.-]+:\/\/[^/]*@/i,
  "put user name and password into credentialsFile",
] as const;

/** A character in the path or the query of a URL. Brackets and braces are missing, because curl expands them. */
const urlCharacter = "(?:[A-Za-z0-9._~:+=&,;@-]|%[0-9A-Fa-f]{2})";

/** Formats for the keys that describe a site: mirrors, proxy, network interface and S3. */
const siteTextFormats = {
  "manifest-name": {
    pattern: new RegExp(`^${label}$`),
    expected: 'the name of a manifest such as "flannel"',
  },
  "registry": {
    // Must match the registry in image names, which are lowercase.
    pattern: new RegExp(`^(?=.{1,259}$)(?!.*[A-Z])${host}(?::${port})?$`),
    expected: 'a registry such as "registry.k8s.io" or "localhost:5000"',
    advice: [
      lowercaseAdvice,
      schemeAdvice,
      [/\//, "remove the path: a mirror is for a whole registry"],
      portAdvice,
    ],
  },
  "url": {
    pattern: new RegExp(`^https?://${urlHost}(?::${port})?(?:/[A-Za-z0-9._~:+-]+)*/?$`),
    expected: "an http or https URL",
    advice: [
      loginAdvice,
      bracketsAdvice,
      [/[?#]/, "remove the query and the fragment"],
      portAdvice,
      [/^(?!https?:\/\/)/, "start it with http:// or https://"],
      [/[^A-Za-z0-9._~:+\/-]/, "use only letters, digits and . _ ~ : + - /"],
    ],
  },
  "file-url": {
    pattern: new RegExp(
      `^https?://${urlHost}(?::${port})?(?:/${urlCharacter}+)*/?(?:\\?(?:${urlCharacter}|/)+)?$`,
    ),
    expected: "an http or https URL",
    rule: "url",
    advice: [
      loginAdvice,
      [/^oci:/, 'for a chart in a registry, write "repository", "name" and "version" instead'],
      bracketsAdvice,
      [/#/, 'remove "#" and what follows it'],
      portAdvice,
      [/^(?!https?:\/\/)/, "start it with http:// or https://"],
      [/[^\w.~:+=&,;@/?-]/, 'write special characters with "%" and two digits, such as %20'],
    ],
  },
  "proxy-url": {
    pattern: new RegExp(`^http://${urlHost}:${port}/?$`),
    expected: 'a proxy URL such as "http://proxy.example:3128"',
    advice: [
      [/@/, "remove user name and password: allow the addresses of the nodes on the proxy instead"],
      [/^https:/, "use http://: nodes connect to the proxy with http, also for https downloads"],
      [/^socks/, "use an http proxy: SOCKS is not supported"],
      [/^http:\/\/[^/:]+\/?$/, "add the port"],
      portAdvice,
      [/^(?!http:\/\/)/, "start it with http://"],
    ],
  },
  "no-proxy": {
    pattern: new RegExp(
      `^(?=.{1,253}$)(?:\\.?${host}|${ipv4Source}/${ipv4Prefix}|${ipv6Source}(?:/${ipv6Prefix})?)$`,
    ),
    expected: 'a host, a domain such as ".site.example", or an IP address or range',
    advice: [
      schemeAdvice,
      [/\*/, 'for all hosts of a domain, write ".site.example"'],
      [/:\d+$/, "remove the port"],
    ],
  },
  "interface": {
    pattern: /^[A-Za-z0-9][A-Za-z0-9._-]{0,14}$/,
    expected: 'a network interface such as "eth0"',
  },
  "key-fingerprint": {
    pattern: /^(?:[0-9A-Fa-f] *){39}[0-9A-Fa-f]$/,
    expected: "an OpenPGP fingerprint (40 hexadecimal digits)",
  },
  "age-recipient": {
    pattern: /^age1[02-9ac-hj-np-z]{58}$/,
    expected: "the public key of an age key pair, which starts with age1",
    advice: [
      [/^AGE-SECRET-KEY-/i, "this is the secret key; to print the public key: age-keygen -y FILE"],
    ],
  },
  "s3-region": {
    pattern: /^[a-z0-9][a-z0-9-]{0,39}$/,
    expected: 'a region such as "eu-central-1"',
  },
  "sha256": {
    pattern: /^[0-9A-Fa-f]{64}$/,
    expected: "a SHA-256 checksum (64 hexadecimal digits)",
  },
} as const;

/** Formats for the keys of add-ons. */
const addonTextFormats = {
  "addon-name": {
    // Helm allows no longer name for a release.
    pattern: new RegExp(`^(?=.{1,53}$)${label}$`),
    expected: 'a name of at most 53 lowercase letters, digits and "-"',
    advice: [lowercaseAdvice, underscoreAdvice],
  },
  "chart-repository": {
    pattern: new RegExp(
      `^(?:https?://${urlHost}(?::${port})?(?:/${urlCharacter}+)*` +
        `|oci://(?=[^/]*[.:])(?!.*[A-Z])${host}(?::${port})?(?:/[a-z0-9][a-z0-9._-]*)*)/?$`,
    ),
    expected: "the address of a Helm repository, with https:// or oci://",
    advice: [
      loginAdvice,
      [/^[\w/-]+$/, 'write the URL that "helm repo add" gets, not the short name'],
      [/^oci:\/\/.*\/.*[:@]/, 'remove the name and the tag: they belong into "name" and "version"'],
      [/[?#]/, "remove the query and the fragment"],
    ],
  },
  "chart-name": {
    pattern: /^[A-Za-z0-9][A-Za-z0-9._-]{0,249}$/,
    expected: "the name of a chart",
    advice: [[/\//, 'write only the part after the last "/"']],
  },
  "chart-version": {
    pattern: /^(?=.{1,128}$)v?\d+\.\d+\.\d+(?:-[0-9A-Za-z.-]+)?(?:\+[0-9A-Za-z.-]+)?$/,
    expected: 'an exact version such as "1.4.0"',
    advice: [[/^/, 'write all three numbers: a range or "latest" cannot have a checksum']],
  },
  "namespace": {
    pattern: new RegExp(`^${label}$`),
    expected: "the name of a namespace",
    advice: [lowercaseAdvice, underscoreAdvice],
  },
  "image": {
    pattern: new RegExp(
      `^(?=.{1,400}$)(?=[^/]*[.:])${subdomain}(?::${port})?(?:/[a-z0-9][a-z0-9._-]*)+` +
        ":\\w[\\w.-]{0,127}(?:@sha256:[0-9a-f]{64})?$",
    ),
    expected: 'an image with registry and tag, such as "docker.io/library/nginx:1.29.0"',
    advice: [
      schemeAdvice,
      [/^[^:]*[A-Z]/, "write the name in lower case"],
      [/^localhost\//, 'add the port of the registry, for example "localhost:5000"'],
      [/^[^/]+$/, 'for an official image of Docker Hub, start with "docker.io/library/"'],
      [/^[^/.:]+\//, 'for an image of Docker Hub, start with "docker.io/"'],
      [/\/[^/:@]+(?:@.*)?$/, 'add the tag, for example ":latest"'],
    ],
  },
} as const;

const nameFormat = {
  pattern: new RegExp(`^(?=.{1,63}$)${subdomain}$`),
  expected: "a lowercase DNS name of at most 63 characters",
  advice: [
    lowercaseAdvice,
    underscoreAdvice,
    [/[^a-z0-9.-]/, 'use only letters, digits, "-" and "."'],
    [/^[.-]|[.-]$/, "start and end it with a letter or a digit"],
  ],
} as const;

/** All formats. The name of a format is also the name of the rule that it checks. */
export const textFormats = {
  "schema-reference": {
    pattern: /^[\w.:/#~-]{1,300}$/,
    expected: "the URL or path of a JSON schema",
  },
  "cluster-name": nameFormat,
  "node-name": nameFormat,
  "name-prefix": {
    pattern: /^[a-z0-9][a-z0-9-]{0,29}$/,
    expected: "the start of a name, such as auto-",
    advice: [lowercaseAdvice, underscoreAdvice],
  },
  "dns-domain": {
    pattern: new RegExp(`^(?=.{1,190}$)${subdomain}$`),
    expected: "a lowercase DNS domain",
    advice: [lowercaseAdvice],
  },
  "host": {
    pattern: new RegExp(`^(?=.{1,253}$)(?:${host}|${ipv6Source})$`),
    expected: "an IP address or a DNS name",
    advice: [
      schemeAdvice,
      [/^\*\./, "wildcard names are not supported"],
      [/[[\]]/, "remove the brackets"],
      zerosAdvice,
      hostUnderscoreAdvice,
    ],
  },
  "endpoint": {
    pattern: new RegExp(`^(?=.{1,259}$)${urlHost}(?::${port})?$`),
    expected: "an IP address or a DNS name, with an optional :port",
    advice: [
      endpointAdvice,
      bracketsAdvice,
      schemeAdvice,
      portAdvice,
      zerosAdvice,
      hostUnderscoreAdvice,
    ],
  },
  "ssh-host": {
    // It can be a Host of ~/.ssh/config, which may contain underscores.
    pattern: new RegExp(
      `^(?=.{1,253}$)(?:${ipv4Source}|${ipv6Source}|(?!(?:.*\\.)?\\d+$)[A-Za-z0-9][A-Za-z0-9._-]*)$`,
    ),
    expected: "an IP address, a DNS name or a Host of ~/.ssh/config",
    advice: [
      [/@/, "put the user into sshLoginUser"],
      [/\]:\d+$|^[^:]+:\d+$/, "put the port into sshPort"],
      [/[[\]]/, "remove the brackets"],
    ],
  },
  "ssh-jump-host": {
    pattern: new RegExp(`^(?=.{1,1024}$)(?:none|${jumpHost}(?:,${jumpHost}){0,15})$`),
    expected: '[user@]host[:port] (several separated by commas), or "none"',
    advice: [
      [/\s/, "remove the spaces"],
      [/(?:^|,)[^[,]*:[^[,]*:/, "write an IPv6 address in brackets: [fd00::1]:22"],
      schemeAdvice,
      portAdvice,
    ],
  },
  "ip-address": {
    pattern: new RegExp(`^(?:${ipv4Source}|${ipv6Source})$`),
    expected: "an IP address",
    advice: addressAdvice,
  },
  // One address, or an IPv4 and an IPv6 address.
  "node-address": {
    pattern: new RegExp(`^(?=.)(?:${ipv4Source}(?:,(?=.)|$))?(?:${ipv6Source})?$`),
    expected: "an IP address",
    advice: [
      orderAdvice,
      [/,\s/, "remove the space"],
      ...addressAdvice,
      [/,/, "write one IPv4 address and one IPv6 address"],
    ],
  },
  "cidr": {
    pattern: new RegExp(
      `^(?=.)(?:${ipv4Source}/${ipv4Prefix}(?:,(?=.)|$))?(?:${ipv6Source}/${ipv6Prefix})?$`,
    ),
    expected: 'an IP range such as "10.32.0.0/12"',
    advice: [orderAdvice, zerosAdvice, [/^[\da-f.:]+$/i, "add the prefix length, such as /16"]],
  },
  "version": {
    pattern: /^(?:0|[1-9]\d{0,4})\.(?:0|[1-9]\d{0,4})\.(?:0|[1-9]\d{0,4})$/,
    expected: "a version with three numbers",
    advice: [
      ...versionAdvice,
      [
        /^\d+\.\d+\.\d+[-+~]/,
        (text: string) => `write only the three numbers: "${text.split(/[-+~]/)[0]}"`,
      ],
    ],
  },
  "package-version": {
    pattern: /^(?:0|[1-9]\d{0,4})\.(?:0|[1-9]\d{0,4})\.(?:0|[1-9]\d{0,4})(?:-[1-9]\d{0,3})?$/,
    expected: 'a version with three numbers, and optionally a revision, as in "2.4.2-4"',
    advice: [
      ...versionAdvice,
      [
        /^\d+\.\d+\.\d+[-+~]/,
        (text: string) =>
          `leave out the rest: "${/^\d+\.\d+\.\d+(?:-[1-9]\d{0,3}(?!\d))?/.exec(text)?.[0]}"`,
      ],
    ],
  },
  "docker-version": {
    pattern: /^[A-Za-z0-9][A-Za-z0-9.:~+_-]{0,99}$/,
    expected: "a Docker version",
  },
  "directory": {
    pattern: new RegExp(`^(?=.{1,200}$)(?:\\./)?${directoryName}(?:/${directoryName})*/?$`),
    expected: "a directory below the assets directory",
    advice: [[/^[/~]/, "write a path relative to the assets directory"], [
      /(^|\/)\.\.?(\/|$)/,
      'remove "." and ".."',
    ]],
  },
  "common-name": {
    pattern: /^(?=.{1,64}$)[A-Za-z0-9](?:[A-Za-z0-9 ._:-]*[A-Za-z0-9])?$/,
    expected: "a common name (at most 64 letters, digits, spaces and . _ : -)",
  },
  "duration": { pattern: durationPattern, expected: "a duration in d, h, m, s and ms" },
  "ssh-user": {
    pattern: new RegExp(`^${sshUser}$`),
    expected: "a user name",
    advice: [[/[^A-Za-z0-9_.@+=:~#\\-]/, "use only letters, digits and _ . @ + = : ~ # - \\"]],
  },
  "key-path": {
    pattern: /^(?!~(?:[^/]|$))[^\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]{1,1024}$/u,
    expected: "a file path",
    advice: [
      contentAdvice,
      [/^~/, "only ~/ is supported, for your own home directory"],
      [/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/u, "remove control characters and invisible characters"],
    ],
  },
  "ssh-host-key": {
    pattern:
      /^(?:ssh-ed25519|ecdsa-sha2-nistp(?:256|384|521)|ssh-rsa) [A-Za-z0-9+/]{16,4096}={0,2}(?: [\w.@:+-]{1,100})?$/,
    expected: 'a public host key such as "ssh-ed25519 AAAA..."',
    advice: [
      [/^SHA256:/, "write the whole public key, not its fingerprint"],
      [/^\S+ (?:ssh|ecdsa)-\S+ \S+$/, "remove the host name before the key type"],
      [/PRIVATE KEY/, "write the public key: this is a private one"],
      [/^(?:ssh|ecdsa)-\S+ [\w+/]{16,}=* +\S/, "keep only the type and the key, on one line"],
    ],
  },
  "label-key": {
    pattern: new RegExp(`^(?:(?=[^/]{1,253}/)${subdomain}/)?${labelName}$`),
    expected: 'a Kubernetes label key such as "example.com/role"',
  },
  "label-value": {
    pattern: new RegExp(`^(?:${labelName})?$`),
    expected: "a Kubernetes label value (at most 63 letters, digits and . _ -)",
  },
  "hook-reference": {
    // A name, or a path with a slash, which is only used on the admin machine.
    pattern: new RegExp(
      "^(?:[A-Za-z0-9][A-Za-z0-9._-]{0,99}" +
        "|(?=[^/]*/)[^\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\p{Cs}]{1,1024})$",
      "u",
    ),
    expected: "the name of a bundled hook or the path of a script",
    advice: [contentAdvice, [/\\/, 'separate directories with "/", not with a backslash']],
  },
  "cloud-provider": {
    pattern: /^[a-z0-9-]{1,40}$/,
    expected: "the name of a cloud provider",
  },
  ...siteTextFormats,
  ...addonTextFormats,
  ...machineTextFormats,
  "preflight-check": {
    pattern: /^[A-Za-z0-9][A-Za-z0-9_-]{0,199}$/,
    expected: 'a kubeadm preflight check such as "NumCPU"',
  },
  "preflight-id": {
    pattern: /^[a-z][a-z0-9-]{0,39}$/,
    expected: 'a hakube preflight check such as "cpus"',
    advice: [lowercaseAdvice, underscoreAdvice],
  },
} as const satisfies Readonly<Record<string, TextFormat>>;

export type TextFormatName = keyof typeof textFormats;

/** Formats whose addresses are compared with others. */
const addressFormats: readonly TextFormatName[] = [
  ...["host", "endpoint", "ssh-host", "ip-address", "node-address", "cidr", "no-proxy"] as const,
];

/** The formats that name a file of the user. Keys get them from `file()`. */
export type PathFormatName = "key-path" | "hook-reference";

/** Returns a zod schema for a format. Its issues contain the name of the format. */
export function text(
  format: Exclude<TextFormatName, PathFormatName>,
): z.ZodCustomStringFormat<TextFormatName> {
  const schema = z.stringFormat(format, textFormats[format].pattern);
  return addressFormats.includes(format) ? schema.overwrite(normalizeAddresses) : schema;
}

/** Returns the format with this name, or undefined for formats of zod's own. */
export function textFormat(name: string): TextFormat | undefined {
  return Object.hasOwn(textFormats, name) ? textFormats[name as TextFormatName] : undefined;
}
