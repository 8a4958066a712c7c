#!/bin/busybox sh
# The first process of the guest. boot.sh writes /etc/node.
set -eu
. /etc/node
export PATH=/bin
/bin/busybox mount -t proc proc /proc
/bin/busybox --install -s /bin
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
mount -t cgroup2 cgroup /sys/fs/cgroup
mount -t tmpfs run /run
mount -t 9p -o trans=virtio,version=9p2000.L node "$folder"
# The pods poll their files, which takes much CPU time over 9p, so they get copies.
mkdir /dev/shm /run/wanted
mount --bind "$folder/memory" /run/wanted
mount -t tmpfs memory "$folder/memory"
cp /run/wanted/* "$folder/memory"
ln -s /run /var/run
touch /etc/hosts /etc/resolv.conf /etc/machine-id /etc/os-release /etc/passwd /etc/group
hostname "$name"
ip link set lo up
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
ip address add "$address/32" dev eth0

# Uses memory outside pods, like the system services of a node.
echo +memory >/sys/fs/cgroup/cgroup.subtree_control
mkdir /sys/fs/cgroup/daemon
sh -c 'echo $$ >/sys/fs/cgroup/daemon/cgroup.procs; exec hog hold "$0"' "$folder/memory/daemon" &

cat /dev/kmsg >"$folder/kernel.log" &
containerd --config "$folder/containerd.toml" >"$folder/containerd.log" 2>&1 &
until [ -S /run/containerd/containerd.sock ]; do sleep 1; done
ctr --connect-timeout 2m --namespace k8s.io images import /hog.tar
kubelet --config="$folder/kubelet.json" --kubeconfig=/etc/kubeconfig --hostname-override="$name" --node-ip="$address" \
  --container-runtime-endpoint=unix:///run/containerd/containerd.sock --v=3 >"$folder/kubelet.log" 2>&1 &

# One line for each reading; see readings.ts.
cd /sys/fs/cgroup
until [ -e kubepods/memory.stat ]; do sleep 1; done
while sleep 2; do
  cp /run/wanted/* "$folder/memory" 2>/dev/null || true # fails while the test replaces a file
  awk '$1 ~ /^(anon|file|active_file|inactive_file|pgscan)$/ { printf "%s:%s=%s ", FILENAME, $1, $2 } END { print "" }' \
    memory.stat kubepods/memory.stat daemon/memory.stat
done >"$folder/readings.log"
