#!/bin/sh
# kernel.sh FOLDER: writes Debian's kernel, a static busybox, and an initrd that starts /init of the first disk into FOLDER.
set -eu
cd "$1"
kernel=$(apt-cache depends linux-image-amd64 | awk '/Depends/ { print $2; exit }')
apt-get -o APT::Sandbox::User=root download "$kernel" busybox-static
for package in *.deb; do dpkg-deb --extract "$package" packages; done
release=$(ls packages/lib/modules)
cp "packages/boot/vmlinuz-$release" kernel
cp packages/bin/busybox .

mkdir -p early/dev early/disk
cp busybox early
depmod --basedir packages "$release"
modules=$(modprobe --dirname "$PWD/packages" --set-version "$release" --show-depends --all \
  virtio_pci virtio_blk virtio_net crc32c_generic ext4 overlay 9pnet_virtio 9p | awk '$1 == "insmod" && !seen[$2]++ { print $2 }')
{
  echo '#!/busybox sh'
  for module in $modules; do
    cp "$module" early
    echo "/busybox insmod /${module##*/}"
  done
  echo '/busybox mount -t devtmpfs dev /dev && /busybox mount -t ext4 /dev/vda /disk && exec /busybox switch_root /disk /init'
} >early/init
chmod +x early/init
(cd early && find . | ./busybox cpio -o -H newc) >initrd
rm -r packages early ./*.deb
