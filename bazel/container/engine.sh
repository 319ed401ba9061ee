# shellcheck shell=bash disable=SC2034  # The scripts that source this file use its variables.
# Finds Podman or Docker, builds the images, and has the options that all containers share.
#
# All code that runs outside the containers must work with macOS's bash 3.2 and BSD tools.

CHECKOUT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
# A volume keeps this folder, with the caches, for all checkouts of a user.
CONTAINER_HOME=/var/lib/builder

# The checkout keeps its path, so that messages name real files. Under SELinux, the alternative to
# label=disable would relabel the user's files.
RUN_OPTIONS=(--rm --userns=host --security-opt label=disable --pids-limit=-1
  --volume "$CHECKOUT:$CHECKOUT" --env "CHECKOUT=$CHECKOUT"
  --volume "slotmesh-home-$UID:$CONTAINER_HOME")

# The options that give a command the caller's terminal and settings.
CALLER_OPTIONS=(--env "TERM=${TERM:-dumb}")
if [[ -t 0 && -t 1 ]]; then CALLER_OPTIONS+=(--interactive --tty); fi
for variable in ${!SLOTMESH_*} NO_COLOR SOURCE_DATE_EPOCH DEBFULLNAME DEBEMAIL; do
  if [[ -n ${!variable:-} && $variable != SLOTMESH_CONTAINER ]]; then
    CALLER_OPTIONS+=(--env "$variable")
  fi
done

die() {
  printf '%s\n' "$@" >&2
  exit 1
}

in_checkout() {
  [[ $1/ == "$CHECKOUT"/* && $1/ != */../* ]]
}

# Sets `engine` to the first one that answers. Otherwise says what is needed, and exits.
find_engine() {
  [[ ${SLOTMESH_CONTAINER:-podman} =~ ^(podman|docker)$ ]] ||
    die "SLOTMESH_CONTAINER must be podman, docker or no."
  local error lines=("slotmesh builds on Debian 12 and 13. Other systems need Podman or Docker.")
  for engine in ${SLOTMESH_CONTAINER:-podman docker}; do
    if ! command -v "$engine" >/dev/null; then
      lines+=("  $engine is not installed.")
    elif error=$("$engine" ps --quiet 2>&1 >/dev/null); then
      return
    else
      lines+=("  $engine is installed, but \`$engine ps\` fails: $error")
    fi
  done
  die "${lines[@]}" "Install or start one of them, and run this command again." \
    "On Linux, a ready archive needs neither: SLOTMESH_DIST=FILE ./up"
}

is_running() {
  [[ $("$engine" container inspect --format '{{.State.Running}}' "$1" 2>/dev/null) == true ]]
}

# Builds the image localhost/slotmesh-TARGET from that stage of the Containerfile, unless the image
# is current: ensure_image TARGET.
ensure_image() (
  cd "$CHECKOUT" || exit
  image=localhost/slotmesh-$1
  files=(bazel/container/{Containerfile,as_owner} bazel/install_{packages,toolchain}
    bazel/*packages.txt bazel/*/packages.txt e2e/*packages.txt)
  checksum=$(cat "${files[@]}" | cksum)
  label='{{index .Config.Labels "slotmesh.checksum"}}'
  [[ $("$engine" image inspect --format "$label" "$image" 2>/dev/null) != "$checksum" ]] || return 0

  echo "Building the image $image with $engine. This takes a few minutes, once."
  # An engine in a snap or in a virtual machine may not see /tmp.
  context=dist/container/context.$$
  trap 'rm -rf "$context"' EXIT
  mkdir -p "$context"
  tar -cf - "${files[@]}" | tar -xf - -C "$context"
  registry=
  if [[ $engine == podman ]]; then
    # Podman resolves only well-known short names. The other image is in the same registry.
    podman image exists debian:12 || podman pull debian:12
    registry=$(podman image inspect --format '{{index .RepoTags 0}}' debian:12)
    registry=${registry%%/*}/
  fi
  "$engine" build --file "$context/bazel/container/Containerfile" --target "$1" --tag "$image" \
    --build-arg "REGISTRY=$registry" --label "slotmesh.checksum=$checksum" "$context"
)
