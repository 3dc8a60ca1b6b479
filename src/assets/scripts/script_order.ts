import type { PlannedFile } from "../../plan/plan.ts";
import type { ValueGroup } from "../../plan/value_group.ts";

/** The layout of a boot script, where it does not follow from the order of the steps. */

/** Where the time limit ends, and how wide the probe is. */
export const columns = { master: [25, 30], worker: [25, 25], cluster: [24, 25] } as const;

const library =
  `load environment run shared/wait shared/files shared/download shared/download_from_pack
  shared/hooks shared/kubectl aws host swap mirror mirror_apt mirror_server shared/pack_store old_packs trust
  packages apt dnf signing_keys containerd images expired_keys_apt expired_keys_dnf kubelet containerd_update
  shared/watch shared/host_process haproxy services/api_failover keepalived known_masters shared/etcd_client
  shared/members shared/kubeadm_certificates shared/cluster_configuration pki etcd quorum control_plane
  control_plane_join api_certificate administrator network network_hook network_bundled cloud shared/helm snapshots
  services/scheduled_snapshot autoscaling services/autoscaling labels dns_rules dns join_tokens identity join routes
  services/routes node_certificate file_modes access shared/authorized_keys shared/user_home ready repair/leftovers
  repair/etcd_join repair/etcd_quorum repair/etcd_old_data repair/kubeadm repair/api_certificate`;

const files =
  `host routes containerd packages trust load-balancer kubelet etcd control-plane join upgrade snapshots
  autoscaling network cloud mirror`;

const values =
  `other_endpoints virtual_address bucket pack_sha256 package_manager pause_image etcd_releases
  cloud_manager_name autoscaling_prefix network_url`;

/** Sorts the files of the library. */
export const inLibraryOrder = sorter<string>(
  library,
  (path) => path.replaceAll(/^steps\/|\.sh$/g, ""),
);

/** Sorts the files that a script writes. */
export const inFileOrder = sorter<PlannedFile>(files, ({ step }) => step);

/** Sorts groups of values. */
export const inValueOrder = sorter<ValueGroup>(
  values,
  (group) => Object.keys(group.values)[0] ?? "network_url",
);

function sorter<Item>(
  order: string,
  nameOf: (item: Item) => string,
): (items: readonly Item[]) => Item[] {
  const names = order.split(/\s+/);
  return (items) =>
    items.toSorted((one, other) => names.indexOf(nameOf(one)) - names.indexOf(nameOf(other)));
}
