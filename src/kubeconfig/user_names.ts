import { UsageError } from "../errors.ts";
import { quote } from "../text.ts";

/**
 * Such users have rights of their own, or look like a part of the cluster in the audit log. See
 * kubernetes.io/docs/reference/access-authn-authz/rbac/#referring-to-subjects, and the constants of kubeadm.
 */
const reservedUsers =
  /^(?:(?:system|kubeadm|hakube):.*|kubernetes-(?:super-)?admin|kube-apiserver-kubelet-client)$/;

/** Checks the value of `--user`, and the group that this person gets. @throws UsageError */
export function assertUserName(user: string, group: string, allowReserved: boolean): void {
  // A common name has at most 64 characters. Only in ASCII do different names also look different.
  if (!/^[A-Za-z0-9][A-Za-z0-9:._@+-]{0,63}$/.test(user)) {
    throw new UsageError(`--user ${quote(user)} is not a valid user name`, [
      "use at most 64 ASCII letters, digits and : . _ @ + -, and start with a letter or digit",
    ]);
  }
  const isReservedGroup = /^(?:system|hakube):/.test(group);
  if (allowReserved || !(isReservedGroup || reservedUsers.test(user))) return;
  const name = isReservedGroup ? `--group ${quote(group)}` : `--user ${quote(user)}`;
  throw new UsageError(`${name} is reserved for the cluster itself`, [
    "choose another name; if you really want this name and its rights, add --allow-reserved-name",
  ]);
}
