#!/bin/sh
# boot.sh NAME MIB FOLDER: runs a node in an emulated machine with one CPU, which sees FOLDER at the same path.
#
# The programs are on a disk, so that they are in the page cache as on any node. GUEST_KERNEL is the folder of kernel.sh.
set -eu
name=$1 mib=$2 folder=$3
: "${CLUSTER_CGROUP:?A node runs only in the namespaces of machine.sh}"
files=$folder-files
for part in bin dev etc proc run sys tmp var/lib var/log "$folder"; do mkdir -p "$files/$part"; done
for program in kubelet containerd containerd-shim-runc-v2 ctr runc hog; do
  cp "$(command -v $program)" "$files/bin"
  for library in $(ldd "$files/bin/$program" 2>/dev/null | grep -o '/[^ ]*'); do install -D "$library" "$files$library"; done
done
cp "$GUEST_KERNEL/busybox" "$files/bin"
cp "$HOG_IMAGE" "$files/hog.tar"
install "$(dirname "$0")/init.sh" "$files/init"
echo "name='$name' folder='$folder' address='$NODE_IP'" >"$files/etc/node"
# qemu connects 10.0.2.2 to the loopback device of the namespace.
sed 's/127\.0\.0\.1/10.0.2.2/' "$folder/../../kubeconfig" >"$files/etc/kubeconfig"
mkfs.ext4 -q -E lazy_itable_init=0 -d "$files" "$folder.disk" 1G

# The guest has the node's address, too, and would send its answers to itself if that were also the source.
ip route add local "$NODE_IP" dev lo src 127.0.0.1
exec qemu-system-x86_64 -accel tcg -smp 1 -m "$mib" -nodefaults -display none -serial stdio -no-reboot \
  -kernel "$GUEST_KERNEL/kernel" -initrd "$GUEST_KERNEL/initrd" -append 'console=ttyS0 quiet panic=-1' \
  -drive "file=$folder.disk,format=raw,if=virtio,cache=unsafe" \
  -virtfs "local,path=$folder,mount_tag=node,security_model=none" \
  -nic "user,model=virtio-net-pci,ipv6=off,hostfwd=tcp:$NODE_IP:10250-:10250"
