// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl, curl, socat
import assert from "node:assert/strict";
import { parse } from "yaml";
import {
  commandLines,
  findCodeBlocks,
  hasCommands,
} from "../../../scripts/command_lines/code_blocks.ts";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { until } from "../../support/until.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { outputOf } from "../../support/run_program.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";
import { oidcProvider } from "./oidc_provider.ts";

/** Follows docs/access.md with a real API server. To use the real kubelogin too, set HAKUBE_KUBELOGIN to its path. */

const blocks = findCodeBlocks(
  await Deno.readTextFile(new URL("../../../docs/access.md", import.meta.url)),
);
const kubelogin = Deno.env.get("HAKUBE_KUBELOGIN");

const plugin = kubelogin ? `exec '${kubelogin}' "$@"` : `
token=$(curl --silent https://login.example.com/token | sed 's/.*"id_token"://; s/}//')
echo '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":'$token'}}'`;

/** The provider gets its name, a certificate that the master trusts, and a port on the master's loopback. */
const publishProvider = `
echo '127.0.0.1 localhost login.example.com' >>/etc/hosts
mkdir -p /etc/ssl/certs
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=login -addext subjectAltName=DNS:login.example.com \\
  -keyout login.key -out login.crt
cp login.crt /etc/ssl/certs/ca-certificates.crt
socat OPENSSL-LISTEN:443,bind=127.0.0.1,fork,verify=0,cert=login.crt,key=login.key UNIX:oidc.sock &>/dev/null </dev/null &`;

Deno.test("the audit log shows each colleague by name, and readers cannot write", async () => {
  const { kubeadm } = parse(
    blocks.find(({ language }) => language === "yaml")?.lines.join("\n") ?? "",
  );
  await using api = await ApiSite.startWith({
    kubeadm: { ...resolvedDefinition().kubeadm, ...kubeadm },
  });
  const { directory: cwd, member, spec } = api.site;
  const shell = (commands: string) =>
    api.shell(`cd ${cwd}
    export HOME=${cwd} KUBECONFIG=operator.kubeconfig no_proxy='*' NO_PROXY='*'
    ${commands}`);
  const succeed = async (commands: string): Promise<string> => {
    const { code, stdout } = await shell(commands);
    assert.equal(code, 0, stdout);
    return stdout;
  };
  const claims = {
    aud: "kubernetes",
    email: "developer@example.com",
    groups: ["developers", "system:masters"],
  };
  await using _provider = Deno.serve(
    { path: `${cwd}/oidc.sock`, onListen: () => {} },
    oidcProvider("https://login.example.com", claims),
  );
  await succeed(publishProvider);
  const programs = { "kubectl-oidc_login": plugin, "xdg-open": 'curl -sL "$1" >/dev/null 2>&1 &' };
  for (const [name, text] of Object.entries(programs)) {
    await member.addFile(
      `/usr/local/bin/${name}`,
      new TextEncoder().encode(`#!/bin/sh\n${text}\n`),
    );
    await succeed(`chmod +x /usr/local/bin/${name}`);
  }

  const server = `https://${member.address}:6443`;
  // kubeadm creates this binding in a later phase than those that have run here.
  await succeed(
    `kubectl --kubeconfig /etc/kubernetes/super-admin.conf --server ${server} create clusterrolebinding \\
    kubeadm:cluster-admins --clusterrole cluster-admin --group kubeadm:cluster-admins`,
  );
  const { clusterName, masters } = spec.definition;
  const definition = {
    clusterName,
    masters: masters.map(({ nodeName, privateIP }) => ({ nodeName, privateIP })),
  };
  await Deno.writeTextFile(`${cwd}/cluster.json`, JSON.stringify(definition));
  await outputOf([...hakubeCommand(), "render"], { cwd });
  for (const { text } of blocks.filter(hasCommands).flatMap(commandLines)) {
    const [program, ...words] = text.split(/ +/);
    if (program === "hakube") {
      await outputOf([...hakubeCommand(), ...words, "--server", server], { cwd });
    } else await succeed(text.replace("https://kube.example.com:6443", server));
  }
  assert.doesNotMatch(await Deno.readTextFile(`${cwd}/oidc.yaml`), /client-key|token:/);

  await succeed("kubectl create configmap shop");
  for (const file of ["auditor.kubeconfig", "oidc.yaml"]) {
    const kubectl = `kubectl --kubeconfig ${file}`;
    // The controller manager fills the role, and the API server asks the provider, some time after they start.
    await until(90, `reading with ${file}`, async () => {
      const { code, stdout } = await shell(`${kubectl} get configmap shop`);
      return code === 0 ? undefined : stdout;
    });
    for (const words of ["delete configmap shop", "get secrets", "get nodes"]) {
      assert.match((await shell(`${kubectl} ${words}`)).stdout, /Forbidden/);
    }
  }
  const log = await succeed(`grep '"name":"shop"' /var/log/kubernetes/audit/audit.log`);
  const changes = log.trim().split("\n").map((line) => JSON.parse(line)).filter(({ verb }) =>
    verb !== "get"
  )
    .map(({ user, verb, responseStatus }) => `${user.username} ${verb} ${responseStatus.code}`);
  assert.deepEqual(changes, [
    "operator create 201",
    "auditor delete 403",
    "developer@example.com delete 403",
  ]);

  await succeed("kubectl delete clusterrolebinding viewers");
  await until(10, "the end of the reader's rights", async () => {
    const { stdout } = await shell("kubectl --kubeconfig auditor.kubeconfig get configmap shop");
    return /Forbidden/.test(stdout) ? undefined : stdout;
  });
});
