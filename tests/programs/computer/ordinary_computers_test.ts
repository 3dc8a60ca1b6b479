// needs: node namespaces, bindfs, ip, openssl, ssh, strace
import assert from "node:assert/strict";
import { cleanEnvironment, hakubeCommand } from "../../../scripts/hakube_command.ts";
import { runProgram } from "../../support/run_program.ts";
import { temporaryDirectory } from "../../support/temporary_directory.ts";

/** Runs commands on a computer with its own mounts and processes, and no network but loopback. `"$@"` is hakube. */
async function onComputer(commands: string) {
  await using home = await temporaryDirectory();
  const script = `set -e; ip link set lo up
    echo 'masters: [{ privateIP: 192.0.2.10, sshHost: 127.0.0.1 }]' >cluster.yaml
    ${commands}`;
  const namespaces = ["unshare", "--net", "--mount-proc", "--pid", "--fork"];
  return await runProgram([...namespaces, "bash", "-c", script, "-", ...hakubeCommand()], {
    cwd: home.path,
    env: cleanEnvironment(home.path),
    clearEnv: true,
  });
}

Deno.test("the installed ssh starts although the loader has settings", async () => {
  const { code, stderr } = await onComputer(`"$@" render --quiet
    LD_LIBRARY_PATH=/usr/local/lib DYLD_LIBRARY_PATH=/opt "$@" ssh --ssh-transport openssh master0 -- true`);
  assert.equal(code, 5, stderr);
  assert.match(stderr, /Connection refused/);
});

const companyServer = `
  new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
  $new -subj /CN=company -keyout ca.key -out ca.pem 2>log
  $new -subj /CN=server -CA ca.pem -CAkey ca.key -keyout key -out crt \\
    -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:false 2>log
  echo '{ apiVersion: v1, kind: ConfigMap, metadata: { name: app } }' >app.yaml
  openssl s_server -accept 127.0.0.1:8443 -cert crt -key key -WWW >log 2>&1 &
  timeout 60 sh -c 'until ss --listening --tcp --numeric | grep --quiet :8443; do sleep 0.1; done'
  set -- "$@" addons add app --manifest https://127.0.0.1:8443/app.yaml`;

const trusted = {
  "in the system's store": 'mount --bind ca.pem /etc/ssl/certs/ca-certificates.crt; "$@"',
  "in SSL_CERT_FILE": 'SSL_CERT_FILE=ca.pem "$@"',
  "in --ca, although SSL_CERT_FILE cannot be read": 'SSL_CERT_FILE=/ "$@" --ca ./ca.pem',
};
for (const [where, command] of Object.entries(trusted)) {
  Deno.test(`downloads trust a CA ${where}`, async () => {
    const { code, stderr } = await onComputer(
      `${companyServer}; ${command}; grep sha256 cluster.yaml`,
    );
    assert.equal(code, 0, stderr);
  });
}

Deno.test("a download from a server with an unknown CA fails, and names SSL_CERT_FILE", async () => {
  const { code, stderr } = await onComputer(`${companyServer}; SSL_CERT_FILE=missing.pem "$@"`);
  assert.notEqual(code, 0);
  assert.match(stderr, /UnknownIssuer.*hint: .*SSL_CERT_FILE/s);
});

const windowsDrive = "mkdir c; bindfs --perms=a+rwx --chmod-ignore real c; cd c";

Deno.test("render writes no key to a file system without modes, and its hint works", async () => {
  const { code, stdout, stderr } = await onComputer(
    `mkdir real; mv cluster.yaml real; ${windowsDrive}
    "$@" render || echo $?
    grep --recursive --files-with-matches PRIVATE . || true
    "$@" render --quiet --assets-dir ~/assets
    "$@" kubeconfig --assets-dir ~/assets >~/kubeconfig`,
  );
  assert.deepEqual([code, stdout], [0, "4\n"], stderr);
  assert.match(stderr, /error: .* its file system ignores the change.*\n.*--assets-dir/);
  assert.doesNotMatch(stderr, /changed its mode/);
});

Deno.test("assets on a file system without modes get a hint to move them", async () => {
  const { code, stderr } = await onComputer(`"$@" render --quiet
    mkdir real; mv cluster.yaml assets real; ${windowsDrive}; "$@" kubeconfig`);
  assert.equal(code, 4);
  assert.match(stderr, /hint: a Windows drive in WSL.*move the files/);
});

Deno.test("render gets a free lock that takes a second, and no lock that is held", async () => {
  const { code, stdout, stderr } = await onComputer(`"$@" render --quiet
    strace -f --seccomp-bpf -o trace -e trace=flock -e inject=flock:delay_enter=1s "$@" render --quiet
    grep --quiet DELAYED trace; echo rendered
    flock assets/.lock "$@" render --quiet`);
  assert.deepEqual([code, stdout], [4, "rendered\n"], stderr);
  assert.match(stderr, /another hakube process is using assets/);
});

Deno.test("a damaged SSL_CERT_FILE is not called a bug", async () => {
  const { stderr } = await onComputer(`${companyServer}; head -n 3 ca.pem >cut.pem
    SSL_CERT_FILE=cut.pem "$@" --ca ./ca.pem`);
  assert.match(stderr, /error: cannot download .*hint: .*SSL_CERT_FILE/s);
});
