#!/bin/sh
# machine.sh FOLDER COMMAND...: runs the command in process, mount and network namespaces of its own, and cleans up.
#
# It cleans up when standard input closes, which also happens if the caller is killed. The only network device is loopback,
# so the command can't reach another machine.
set -u
folder=$1
shift
group=evictrank-${folder##*/} # node.sh creates it in every cgroup hierarchy
export CLUSTER_CGROUP="$group"
mkdir -p "${folder%/*}"
exec 4>"$folder.lock"
flock --wait 10 4 || { echo "Another run is using $folder" >&2; exit 1; }

remove_leftovers() { # remove_leftovers TRIES: fails if a process is still in one of the groups
  for _ in $(seq "$1"); do
    find /sys/fs/cgroup -depth -path "/sys/fs/cgroup/*/$group*" -type d -exec rmdir {} + 2>/dev/null
    [ -n "$(find /sys/fs/cgroup -maxdepth 2 -name "$group")" ] || break
    sleep 0.1
  done
  [ -z "$(find /sys/fs/cgroup -maxdepth 2 -name "$group")" ] && rm -rf --one-file-system "$folder"
}

remove_leftovers 50 || { echo "Another run is using the cgroup $group" >&2; exit 1; }
mkdir -p "$folder"
# If this shell is killed, unshare is killed, too, and with it every process in the namespaces.
setpriv --pdeathsig KILL unshare --mount --net --pid --fork --kill-child --mount-proc --propagation private \
  sh -c 'ip link set lo up && "$@" & wait $!' machine "$@" </dev/null 4>&- &
namespaces=$!
exec 3<&0
{ cat <&3 >/dev/null; kill -KILL $namespaces 2>/dev/null; } 4>&- &
caller=$!
wait $namespaces
status=$?
if [ $status != 0 ] && cd "$folder"; then
  find . -name '*.log' | tar --create --gzip --files-from - --file "$folder-logs.tar.gz"
  echo "Logs: $folder-logs.tar.gz" >&2
  cd /
fi
kill $caller 2>/dev/null
remove_leftovers 600 || echo "Some cgroups named $group could not be removed" >&2
exit $status
