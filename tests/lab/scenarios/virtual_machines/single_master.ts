import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { documentsIn } from "../../../support/json_documents.ts";
import { until } from "../../../support/until.ts";
import type { Stage } from "../three_masters/stages.ts";
import type { VirtualSite } from "./vm_site.ts";

/** A master and a worker, with what only a machine with its own kernel has: udev, and AppArmor. */
export function singleMasterStages(site: VirtualSite, admin: Administrator): readonly Stage[] {
  const verify = async () =>
    void await until(900, "a successful verify", async () => {
      const { stdout, stderr } = await admin.hakube("verify", "--json");
      return documentsIn(stdout).at(-1)?.["passed"] === true ? undefined : stderr + stdout;
    });
  return [
    ["install", () => install(site, admin).then(verify)],
    ["allow signals in pods", () => allowSignals(site, admin)],
    ["boot with a late disk", () => bootWithLateDisk(site, admin).then(verify)],
  ];
}

/** The kernel announces a loop device to udev as it does a disk. */
const addLateDisk = `set -e
truncate --size=6G /srv/disk && mkfs.ext4 -q -L etcd /srv/disk && losetup --find /srv/disk
cat >/etc/systemd/system/late-disk.service <<END
[Service]
ExecStart=sh -c 'sleep 30 && losetup --find /srv/disk'
[Install]
WantedBy=multi-user.target
END
systemctl enable late-disk.service && udevadm settle`;

async function install(site: VirtualSite, admin: Administrator): Promise<void> {
  await expectSuccess(site.run("m0", addLateDisk));
  const { masters: [master] } = site.definition as { readonly masters: readonly object[] };
  const mounts = [{ device: "LABEL=etcd", path: "/var/lib/etcd" }];
  await admin.define({ ...site.definition, masters: [{ ...master, host: { mounts } }] });
  await admin.succeed("render");
  await admin.succeed("install", "--accept-new-host-keys");
}

const kubectl = "kubectl --kubeconfig=/etc/kubernetes/admin.conf";
const startPod = `set -e
image=$(${kubectl} get --namespace=kube-system daemonset/kube-proxy --output=jsonpath={..image})
${kubectl} run signals --image="$image" --command -- sleep infinity
${kubectl} wait --for=condition=Ready pod/signals --timeout=110s`;
const sendSignal = `${kubectl} exec signals -- bash -c 'sleep 5 & kill $!'`;

/** Signals work on the system as it comes. Without runc's profile they fail, and preflight's hint repairs that. */
async function allowSignals(site: VirtualSite, admin: Administrator): Promise<void> {
  const findHint = async () =>
    /apparmor_parser [^"]*/.exec((await admin.hakube("preflight", "--json")).stdout)?.[0];
  await expectSuccess(site.run("m0", startPod));
  await expectSuccess(site.run("m0", sendSignal));
  assert.equal(await findHint(), undefined);
  // The pod runs on the worker, because the master has a taint.
  await expectSuccess(site.run("w0", "apparmor_parser --remove /etc/apparmor.d/runc"));
  assert.match((await site.run("m0", sendSignal)).stderr, /Permission denied/);
  await expectSuccess(site.run("w0", await findHint() ?? assert.fail("preflight has no hint")));
  await expectSuccess(site.run("m0", sendSignal));
}

async function bootWithLateDisk(site: VirtualSite, admin: Administrator): Promise<void> {
  const master = site.machine("m0");
  await master.reboot();
  await until(900, "the master to return by itself", async () => {
    const { code, stdout, stderr } = await admin.hakube("status");
    return code === 0 ? undefined : stderr + stdout;
  });
  assert.equal(await master.output("findmnt --noheadings --output=LABEL /var/lib/etcd"), "etcd");
  const mounted =
    "systemctl show --value --property=ActiveEnterTimestampMonotonic var-lib-etcd.mount";
  assert.ok(Number(await master.output(mounted)) > 30e6, "the disk was not late");
}
