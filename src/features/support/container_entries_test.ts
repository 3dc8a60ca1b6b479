import assert from "node:assert/strict";
import { withoutContainers } from "./container_entries.ts";

/** The entries have the forms of the log calls in Kubernetes 1.31 to 1.38, containerd 2 and runc. */

const time = "2027-01-09T10:00:00.123456+00:00";
const klog = "E0109 10:00:00.123401     812 kuberuntime_manager.go:1358]";
const next = `${klog} "Error syncing pod, skipping" err="ImagePullBackOff" pod="default/shop"`;

function journal(lines: readonly string[], writer = "kubelet[812]"): string {
  return lines.map((line) => `${time} w0 ${writer}: ${line}\n`).join("");
}

/** What `Container.String()` of k8s.io/api returns. */
function container(value: string): string {
  return `&Container{Name:main,Image:registry.k8s.io/missing:1,Command:[mysql -p Tulip],Args:[Tulip],WorkingDir:,` +
    `Ports:[]ContainerPort{},Env:[]EnvVar{EnvVar{Name:DSN,Value:${value},ValueFrom:nil,},},` +
    `Resources:ResourceRequirements{Limits:ResourceList{},},LivenessProbe:&Probe{ProbeHandler:ProbeHandler{Exec:nil,` +
    `HTTPGet:&HTTPGetAction{Path:/Tulip,HTTPHeaders:[]HTTPHeader{HTTPHeader{Name:X-Key,Value:Tulip,},},},},},` +
    `StdinOnce:false,RestartPolicy:nil,}`;
}

const cause = " start failed in pod shop_default(5f0c1e2a): ErrImagePull: not found";

/** klog quotes a value, unless it has several lines. The journal writes a tab as spaces. */
function startFailed(value: string): string[] {
  const error = `container ${container(value)}${cause}`;
  return value.includes("\n")
    ? [
      `${klog} "Unhandled Error" err=<`,
      ...error.split("\n").map((line) => `        ${line}`),
      ' > logger="UnhandledError"',
    ]
    : [`${klog} "Unhandled Error" err=${JSON.stringify(error)} logger="UnhandledError"`];
}

const values = [
  "shop:Tulip@tcp(db:3306)/shop",
  "red Tulip",
  'a},},} Tulip {"b":"Tulip"} \\ Tulip',
  `first\nTulip\n\n${klog} Tulip\n > Tulip\n} Tulip`,
];

Deno.test("withoutContainers() keeps the name, the image and the cause of a failed start", () => {
  for (const value of values) {
    const shown = withoutContainers(journal([next, ...startFailed(value), next]));
    assert.doesNotMatch(shown, /Tulip/);
    assert.ok(
      shown.includes(`{Name:main,Image:registry.k8s.io/missing:1,[left out]}${cause}`),
      shown,
    );
    assert.ok(shown.startsWith(journal([next])) && shown.endsWith(journal([next])), shown);
  }
});

Deno.test("withoutContainers() takes nothing of a container, wherever its entry is cut", () => {
  for (const value of [...values, `,} start failed in pod Tulip`]) {
    const lines = startFailed(value);
    const whole = lines.join("\n");
    for (let at = klog.length + 1; at < whole.length; at++) {
      const [start, end] = [whole.slice(0, at).split("\n"), whole.slice(at).split("\n")];
      // The journal splits a long line, and a line of systemd can come between the parts.
      const split = journal(start) + journal(["Started x."], "systemd[1]") + journal(end);
      const lacksStart = end[0]?.startsWith(klog) ? "" : journal([...end, next]);
      for (const log of [journal(start), lacksStart, end[0]?.startsWith(klog) ? "" : split]) {
        assert.doesNotMatch(withoutContainers(log), /Tulip/, log);
      }
    }
    const [first = "", _start, ...rest] = lines;
    for (const lost of [[next, ...rest], [first, "[1.2K blob data]", ...rest]]) {
      assert.doesNotMatch(withoutContainers(journal(lost)), /Tulip/);
    }
  }
});

const pod = 'pod="default/shop" containerName="main"';

/** Each entry, and what has to remain of it. */
const entries: readonly (readonly [string, string])[] = [
  [
    `"ExecSync cmd from runtime service failed" err="rpc error: code = Unknown" containerID="0a1b" cmd=["sh","-c","Tulip"]`,
    'err="rpc error: code = Unknown" containerID="0a1b"',
  ],
  [
    `"Probe failed" probeType="Liveness" ${pod} probeResult="failure" output="command timed out: \\"mysql -pTulip\\" timed out after 1s"`,
    `timed out after 1s probeType="Liveness" ${pod}`,
  ],
  [
    `"Probe failed" probeType="Readiness" ${pod} output="Get \\"http://10.32.0.5/Tulip\\": dial tcp: connection refused"`,
    "connection refused",
  ],
  [`"Probe failed" ${pod} output=<\n\tTulip\n >`, '"Probe failed"'],
  [
    `"Exec lifecycle hook for Container in Pod failed" err="command 'a Tulip' exited with 1: Tulip" execCommand=["a","Tulip"] ${pod} message="Tulip"`,
    `exited with 1 ${pod}`,
  ],
  [
    `"HTTP lifecycle hook for Container in Pod failed" err="Get \\"http://a/Tulip\\"" path="/Tulip" ${pod}`,
    pod,
  ],
  [`"PreStop hook failed" err="command 'a Tulip' exited with 137: " ${pod}`, "exited with 137"],
  [
    `"Error syncing pod, skipping" err="failed to \\"StartContainer\\" for \\"main\\" with PostStartHookError: \\"Exec lifecycle hook ([a Tulip]) failed\\"" ${pod}`,
    "PostStartHookError",
  ],
  [
    `"Unhandled Error" err="container ${
      container("a")
    } start failed in pod shop_default(5f): RunContainerError: exec: \\"a Tulip\\": executable file not found in $PATH" logger="UnhandledError"`,
    "RunContainerError: exec: [left out] executable file not found",
  ],
  [`"Cannot run handler" err="invalid handler: &{Tulip}"`, "invalid handler"],
  [`"Failed" err="couldn't find port: web in {main image [Tulip] []}"`, "couldn't find port"],
  [`"Creating container in pod" container={"name":"main","workingDir":"Tulip"} ${pod}`, pod],
  [`"Exec-Probe runProbe" ${pod} execCommand=["Tulip"]`, pod],
  [`"HTTP-Probe" scheme="http" path="/Tulip" headers=[{"name":"A","value":"Tulip"}]`, "HTTP-Probe"],
  [
    `Probe failed for http://a/Tulip with request headers map[A:[Tulip]], response body: a\nTulip`,
    "Probe failed",
  ],
  [
    `"Unable to write event (may retry after sleeping)" err="no route" event="&Event{ObjectMeta:{a},Message:Tulip,}"`,
    'err="no route"',
  ],
  [
    `"Could not process manifest file" err="invalid pod: [spec.containers[0].env[0].name: Tulip]"`,
    "invalid pod",
  ],
  [`"HTTP" verb="POST" URI="/exec/default/shop/main?command=Tulip"`, "/exec/default/shop/main"],
];

Deno.test("withoutContainers() leaves out the commands and headers of probes and hooks", () => {
  for (const [entry, kept] of entries) {
    const lines = `${klog} ${entry}`.split("\n");
    const ofPod = lines.map((line) => `2027-01-09T10:00:00.1Z stderr F ${line}\n`).join("");
    for (const log of [journal(lines), ofPod]) {
      const shown = withoutContainers(log);
      assert.doesNotMatch(shown, /Tulip/);
      assert.ok(shown.includes(kept), shown);
    }
  }
});

Deno.test("withoutContainers() knows the entries of containerd, and entries in JSON", () => {
  const logrus = 'time="2027-01-09T10:00:00.1Z" level=error';
  const lines = [
    `${logrus} msg="ExecSync for \\"0a1b\\" with command [a Tulip] and timeout 1 (s)"`,
    `${logrus} msg="StartContainer failed" error="runc create failed: exec: \\"Tulip\\": permission denied"`,
    `${logrus} msg="StartContainer failed" error="invalid environment variable \\"A=Tulip\\""`,
    `${logrus} msg="Container config &ContainerConfig{Envs:[]*KeyValue{&KeyValue{Key:A,Value:Tulip,},},}"`,
    `${logrus} msg="Container config metadata:{name:\\"main\\"} envs:{key:\\"A\\" value:\\"Tulip\\"}"`,
    `${logrus} msg="Container \\"0a1b\\" spec: (*specs.Spec)(0xc0){Version:(string)1 Env:([]string)[A=Tulip]}"`,
    `${logrus} msg="error executing command [a Tulip], exit code 1"`,
    JSON.stringify({ ts: 1, msg: "Unhandled Error", err: `container ${container("a\nTulip")}` }),
    JSON.stringify({ ts: 1, msg: "ExecSync cmd from runtime service failed", cmd: ["Tulip"] }),
    JSON.stringify({ ts: 1, msg: "Probe failed", output: "Tulip" }),
  ];
  const shown = withoutContainers(journal(lines, "containerd[700]"));
  assert.doesNotMatch(shown, /Tulip/);
  assert.equal(shown.match(/\[left out\]/g)?.length, lines.length);
});

Deno.test("withoutContainers() finds an entry that the log of a run quotes", () => {
  const log = ["==> [1/2] kubelet", ...startFailed("a\nTulip"), "<== [1/2] kubelet failed", ""];
  const shown = withoutContainers(log.join("\n"));
  assert.doesNotMatch(shown, /Tulip/);
  assert.match(shown, /^==> \[1\/2\] kubelet\n[^]*\n<== \[1\/2\] kubelet failed\n$/);
});

Deno.test("withoutContainers() keeps other entries as they are", () => {
  const log = journal(["Started kubelet.service."], "systemd[1]") + journal([
    "Flag --pod-infra-container-image has been deprecated",
    `${klog} "command failed" err="failed to load kubelet config file"`,
    `${klog} "SyncLoop (PLEG): event for pod" pod="a/b" event={"ID":"5f","Type":"ContainerDied"}`,
    `${klog} "Node became not ready" node="w0" condition={"type":"Ready","status":"False"}`,
    `${klog} "Failed" err=<`,
    "        first",
    " >",
    "panic: runtime error",
    "        /go/src/kubelet.go:12 +0x1d",
    'time="2027" level=info msg="RunPodSandbox for &PodSandboxMetadata{Name:shop,Attempt:0,}"',
  ]) + journal(['{"level":"warn","msg":"slow","error":{"code":1}}'], "etcd[5]");
  assert.equal(withoutContainers(log), log);
});
