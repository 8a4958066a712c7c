#!/bin/sh
# node.sh NAME MIB FOLDER [KUBELET_FLAG...]: the first process of a node, in process and mount namespaces of its own.
#
# The kubelet sees a whole machine: the root cgroup contains only the node's pods and daemon, /proc/meminfo shows MIB, and
# /var/lib, /var/log and /run are the node's own. PATH must contain the programs, and FOLDER the configuration.
set -eu
name=$1 mib=$2 folder=$3
shift 3
: "${CLUSTER_CGROUP:?A node runs only in the namespaces of machine.sh}"
mkdir -p "$folder/cgroup" "$folder/lib" "$folder/log" "$folder/sysctl"

mount -t tmpfs tmpfs "$folder/cgroup"
grep ' cgroup rw' /proc/mounts | while read -r _ hierarchy _; do
  group=$hierarchy/$CLUSTER_CGROUP/$name
  mkdir -p "$group" "$folder/cgroup/${hierarchy##*/}"
  if [ -e "$hierarchy/cpuset.cpus" ]; then # empty in a new group, which then accepts no process
    for file in cpuset.cpus cpuset.mems; do
      cat "$hierarchy/$file" >"$group/../$file"
      cat "$hierarchy/$file" >"$group/$file"
    done
  fi
  mount --bind "$group" "$folder/cgroup/${hierarchy##*/}"
done
umount --recursive /sys/fs/cgroup
mount --move "$folder/cgroup" /sys/fs/cgroup
echo $((mib * 1024 * 1024)) >/sys/fs/cgroup/memory/memory.limit_in_bytes
sed "s/^MemTotal:.*/MemTotal: $((mib * 1024)) kB/" /proc/meminfo >"$folder/meminfo"
mount --bind "$folder/meminfo" /proc/meminfo
# The kubelet sets these for the whole machine, so it gets copies to write to.
for setting in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
  file=$folder/sysctl/${setting##*/}
  cat "/proc/sys/$setting" >"$file"
  mount --bind "$file" "/proc/sys/$setting"
done
mount --bind "$folder/lib" /var/lib
mount --bind "$folder/log" /var/log
mount -t tmpfs tmpfs /run

# Uses memory outside pods, like the system services of a node, in a group that the kubelet does not manage.
mkdir /sys/fs/cgroup/memory/system
sh -c 'echo $$ >/sys/fs/cgroup/memory/system/cgroup.procs; exec hog hold "$0"' "$folder/memory/daemon" &

ip address add "$NODE_IP/32" dev lo
containerd --config "$folder/containerd.toml" >"$folder/containerd.log" 2>&1 &
for _ in $(seq 1200); do
  [ ! -S /run/containerd/containerd.sock ] || break
  sleep 0.1
done
ctr --namespace k8s.io images import "$HOG_IMAGE" >/dev/null
# A number written to this pipe stops the kubelet for that many seconds.
mkfifo "$folder/kubelet.pause"
while :; do
  kubelet --config="$folder/kubelet.json" --kubeconfig="$folder/../../kubeconfig" --hostname-override="$name" \
    --node-ip="$NODE_IP" --container-runtime-endpoint=unix:///run/containerd/containerd.sock \
    --kernel-memcg-notification --housekeeping-interval=1s --v=3 "$@" >>"$folder/kubelet.log" 2>&1 &
  seconds=$(cat "$folder/kubelet.pause")
  kill $!
  wait $! || true
  sleep "$seconds"
done
