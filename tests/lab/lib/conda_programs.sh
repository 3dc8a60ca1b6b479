# shellcheck shell=bash
# Programs as conda-forge builds them. They need no compiling, and the lab did not choose their flags.

is_from_conda() { [[ " $conda_releases $earlier_patch " == *" $1 "* ]]; }

# fetch_kubernetes VERSION: puts the programs of this release into $bin/VERSION
fetch_kubernetes() {
  fetch_from_conda "$bin/$1" "$kubernetes_programs" kubernetes-{server,client}="$1"
}

# fetch_prebuilt: downloads what a prebuilt site takes from conda-forge
fetch_prebuilt() {
  fetch_from_conda "$kubernetes_bin" "$kubernetes_programs crane ${cni_packages[*]/#*\//cni-}" \
    kubernetes-{server,client}="$kubernetes" "cni-plugins=$conda_cni_plugins" "crane=$conda_crane"
}

# fetch_from_conda DIRECTORY PROGRAMS PACKAGE=VERSION...: creates the directory with these programs, unless it exists
fetch_from_conda() {
  local scratch=$sources/conda program path
  [ ! -d "$1" ] || return 0
  say "downloading from conda-forge: ${*:3}"
  rm -rf "$scratch" "$1.new"
  mkdir -p "$scratch"
  conda_install "$scratch" "${@:3}" >"$scratch.log" 2>&1 || die "the download from conda-forge failed: see $scratch.log"
  for program in $2; do
    case $program in
      cni-*) path=lib/cni/${program#cni-} ;;
      *) path=bin/$program ;;
    esac
    install -D "$scratch/prefix/$path" "$1.new/$program"
  done
  mv "$1.new" "$1"
  rm -rf "$scratch"
}

# conda_install DIRECTORY PACKAGE=VERSION...: installs into DIRECTORY/prefix. Few computers have a client for conda,
# so this gets the conda project's library for Python first.
conda_install() {
  python3 -m pip install --quiet --no-cache-dir --only-binary :all: --target "$1/client" "py-rattler==$rattler" &&
    PYTHONPATH=$1/client python3 "$lab/lib/conda_install.py" "$1/prefix" "$1/cache" "${@:2}"
}
