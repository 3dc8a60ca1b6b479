# shellcheck shell=bash
# Builds the images that Kubernetes' conformance tests need. Their own programs are the originals. Everything else comes
# from the machines' distribution instead of Alpine Linux.

# Packages of the distribution that the tests use in their images, in addition to those that machines have
test_packages='bind9-dnsutils iperf nginx'

has_conformance_tests() { ! is_prebuilt && [ -x "$bin/e2e.test" ]; }

conformance_images() {
  test_tools "$work/test-tools"
  layer test-tools
  busybox_programs "$work/busybox"
  layer busybox
  test_image BusyBox '' sh test-tools busybox
  test_image NonRoot '' sh test-tools busybox
  crane mutate --user 1234 --tag "$push_to/$(test_image_name NonRoot)" "$push_to/$(test_image_name NonRoot)"

  agnhost_files "$work/agnhost"
  layer agnhost
  test_image Agnhost /agnhost pause test-tools agnhost
  test_image AgnhostPrev /agnhost pause test-tools agnhost
  website Nautilus
  website Kitten

  install -D --mode=4755 "$bin/nonewprivs" "$work/nonewprivs/usr/local/bin/nnp"
  layer nonewprivs
  test_image Nonewprivs '' nnp test-tools nonewprivs
  install -D --mode=644 "$lab/files/nginx.conf" "$work/nginx/etc/nginx/nginx.conf"
  layer nginx
  test_image Nginx '' nginx test-tools nginx
  test_image NginxNew '' nginx test-tools nginx
  program_layer sample-apiserver sample-apiserver "$bin/sample-apiserver"
  test_image APIServer /sample-apiserver '' test-tools sample-apiserver
  program_layer etcd usr/local/bin/etcd "$bin/etcd"
  test_image Etcd '' etcd test-tools etcd
  test_image GlibcDnsTesting '' sh test-tools
}

# test_image KEY ENTRYPOINT CMD LAYER...: KEY is the image's name in the source code of the tests
test_image() {
  local name
  name=$(test_image_name "$1")
  image "$name" "$2" "${@:4}"
  crane mutate --cmd "$3" --tag "$push_to/$name" "$push_to/$name"
}

# test_image_name KEY: prints the name and the tag that this release of the tests asks for
test_image_name() {
  sed -nE "s/^\s*configs\[$1\] = Config\{list\.(\w+)Registry, \"(.+)\", \"(.+)\"\}/\1 \2:\3/p" \
    "$(module_source "k8s.io/kubernetes@v$kubernetes")/test/utils/image/manifest.go" |
    sed 's,^PromoterE2e ,e2e-test-images/,; s,.* ,,'
}

test_tools() { # DIRECTORY
  system_with "$cache/test-debs" "$1"
  # A test expects this user, with the ID of the machines' user.
  sed --in-place '/^ubuntu:/d' "$1"/etc/{passwd,group}
  echo 'user-defined-in-image:x:1000:1000::/:/bin/sh' >>"$1/etc/passwd"
  printf '%s\n' 'user-defined-in-image:x:1000:' 'group-defined-in-image:x:50000:user-defined-in-image' >>"$1/etc/group"
}

# busybox_programs DIRECTORY: the tests expect all programs in /bin
busybox_programs() {
  local program
  compile_busybox "$work/busybox-source"
  install -D "$work/busybox-source/busybox" "$1/usr/bin/busybox"
  for program in $("$1/usr/bin/busybox" --list); do
    [ "$program" = busybox ] || ln -s busybox "$1/usr/bin/$program"
  done
}

# compile_busybox DIRECTORY: with the default settings. The shell in the distribution's own package drops variables such
# as `data-1`, which the tests set.
compile_busybox() {
  mkdir "$1"
  tar --extract --strip-components=1 --directory="$1" --file="$(echo "$cache"/test-debs/busybox_*.orig.tar.*)"
  {
    make --directory="$1" defconfig
    # tc does not compile with newer kernel headers.
    sed --in-place 's/^# CONFIG_STATIC is not set/CONFIG_STATIC=y/; s/^CONFIG_TC=y/# CONFIG_TC is not set/' "$1/.config"
    make --directory="$1" --jobs="$(nproc)"
  } >"$cache/busybox.log" 2>&1 || die "compiling busybox failed; see $cache/busybox.log"
}

agnhost_files() { # DIRECTORY
  local source
  source=$(module_source "k8s.io/kubernetes@v$kubernetes")/test/images/agnhost
  install -D --mode=755 "$bin/agnhost" "$1/agnhost"
  install --mode=755 "$bin/coredns" "$1/coredns"
  ln -s agnhost "$1/agnhost-2"
  cp "$source"/porter/localhost.{crt,key} "$1/"
  mkdir -p "$1"/{uploads,var/registry,usr/local/bin}
  chmod 777 "$1/uploads"
  ln -s /usr/bin/iperf "$1/usr/local/bin/iperf"
}

# website KEY: an image with other content for agnhost's web server
website() {
  local name=${1,,}
  mkdir -p "$work/$name/etc"
  cp "$(module_source "k8s.io/kubernetes@v$kubernetes")/test/images/$name/html"/* "$work/$name/"
  # The test of image volumes looks for this name in the image.
  echo 'NAME="Alpine Linux" # as the test expects; this is a stand-in' >"$work/$name/etc/os-release"
  layer "$name"
  test_image "$1" /agnhost test-webserver test-tools agnhost "$name"
}
