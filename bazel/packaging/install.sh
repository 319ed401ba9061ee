#!/bin/sh
# Installs slotmesh from this unpacked archive, or upgrades it.
#
#   ./install.sh [PREFIX]               the default is /usr/local for root, and ~/.local otherwise
#   ./install.sh --uninstall [PREFIX]   removes the installed files
set -eu

ITEMS="lib/slotmesh bin/slotmesh-node bin/slotmesh include/slotmesh share/doc/slotmesh
  share/man/man1/slotmesh.1.gz share/man/man1/slotmesh-node.1.gz
  share/bash-completion/completions/slotmesh share/zsh/site-functions/_slotmesh"

usage() {
  sed -n '2,5s/^# \{0,1\}//p' "$0"
}

fail() {
  echo "install.sh: $1" >&2
  exit 1
}

install_items() {
  "$here/bin/slotmesh-node" --version >/dev/null ||
    fail "slotmesh does not run on this system, so nothing was installed"
  # All copies are complete before the first replaces an installed file. A running node keeps the
  # files that it has open.
  for item in $ITEMS; do
    if ! mkdir -p "$(dirname "$prefix/$item")" || ! rm -rf "$prefix/$item.new" ||
      ! cp -R "$here/$item" "$prefix/$item.new"; then
      fail "cannot write to $prefix: run as root, or name another prefix"
    fi
  done
  for item in $ITEMS; do
    [ ! -d "$prefix/$item" ] || rm -rf "${prefix:?}/$item"
    mv -f "$prefix/$item.new" "$prefix/$item"
  done
  echo "Installed $("$prefix/bin/slotmesh" --version) in $prefix."
  case ":$PATH:" in
    *":$prefix/bin:"*) ;;
    *) echo "Add $prefix/bin to your PATH." ;;
  esac
  echo "Start a server with slotmesh-node, or a local cluster with slotmesh dev up."
}

uninstall_items() {
  [ -d "$prefix/lib/slotmesh" ] || fail "slotmesh is not installed in $prefix"
  for item in $ITEMS; do
    rm -rf "${prefix:?}/$item"
  done
  echo "Removed slotmesh from $prefix."
}

action=install_items
case "${1:-}" in
  -h | --help) usage && exit ;;
  --uninstall) action=uninstall_items && shift ;;
esac
case "$#:${1:-}" in
  0:) if [ "$(id -u)" -eq 0 ]; then prefix=/usr/local; else prefix=$HOME/.local; fi ;;
  1:[!-]*) prefix=$(realpath -m -- "$1") ;;
  *) usage >&2 && exit 2 ;;
esac
here=$(dirname "$(realpath -- "$0")")
[ "$prefix" != "$here" ] || fail "the prefix is the unpacked archive itself: name another folder"
umask 022
"$action"
