# shellcheck shell=bash disable=SC2034 # what is set here is used by those who source it
# The keys that sign the repositories. As on the internet, each publisher has its own.

kubernetes_signer='Lab Kubernetes <kubernetes@example.invalid>'
docker_signer='Lab Docker <docker@example.invalid>'

# The key of the Kubernetes packages expires, and is then extended. Only repositories that are published again get the
# extended copy (github.com/kubernetes/release/issues/3818). The others keep the expired one, and a list that is older.
key_created=20220825T000000 old_lists_signed=20240901T000000 key_expired=20241102T000000
expired_key=$GNUPGHOME/kubernetes-expired.asc
oldest_published_minor=35

make_signing_keys() {
  install --directory --mode=700 "$GNUPGHOME"
  has_key "$signer" || quiet_gpg --quick-generate-key "$signer" rsa3072 sign never
  if ! has_key "$docker_signer"; then
    quiet_gpg --quick-generate-key "$docker_signer" rsa3072 sign never
    quiet_gpg --quick-add-key "$(fingerprint_of "$docker_signer")" rsa3072 sign never
  fi
  if [ ! -s "$expired_key" ]; then
    quiet_gpg --faked-system-time "$key_created!" --quick-generate-key "$kubernetes_signer" rsa2048 sign "$key_expired"
    public_key "$kubernetes_signer" >"$expired_key"
  fi
  quiet_gpg --quick-set-expire "$(fingerprint_of "$kubernetes_signer")" 2y
}

# is_abandoned KUBERNETES: whether the repository of this release is no longer published. A prebuilt site has no
# newer repository that nodes could take the extended key from.
is_abandoned() { ! is_prebuilt && [ "$(cut --delimiter=. --fields=2 <<<"$1")" -lt $oldest_published_minor ]; }

quiet_gpg() { gpg --batch --yes --quiet --no-auto-check-trustdb --passphrase '' "$@" 2> >(grep --invert-match 'faked system time' >&2); }
has_key() { quiet_gpg --list-keys "=$1" >/dev/null 2>&1; }
public_key() { quiet_gpg --armor --export "=$1"; }
fingerprint_of() { public_key "$1" | fingerprint_in; }

# fingerprint_in: prints the fingerprint of the key on standard input
fingerprint_in() { quiet_gpg --with-colons --show-keys | awk -F: '$1 == "fpr" && !found++ { print $10 }'; }
