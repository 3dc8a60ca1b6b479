# shellcheck shell=bash
# Kubernetes as conda-forge builds it. These programs need no compiling, and the lab did not choose their flags.

# fetch_from_conda VERSION: puts the programs of this release into $bin/VERSION
fetch_from_conda() {
  local prefix=$sources/conda-$1 program
  has_conda_programs "$1" && return
  command -v micromamba >/dev/null || die "Kubernetes $1 comes from conda-forge, but micromamba is not on the PATH"
  say "downloading Kubernetes $1 from conda-forge"
  mkdir -p "$sources"
  rm -rf "$prefix" "${bin:?}/$1.new"
  micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge \
    "kubernetes-server=$1" "kubernetes-client=$1" >"$prefix.log" 2>&1 || die "micromamba failed: see $prefix.log"
  for program in $kubernetes_programs; do install -D "$prefix/bin/$program" "$bin/$1.new/$program"; done
  mv "$bin/$1.new" "$bin/$1"
  rm -rf "$prefix"
}

has_conda_programs() { [ -d "$bin/$1" ]; }

is_from_conda() { [[ " $conda_releases " == *" $1 "* ]]; }
