#!/bin/sh
# image.sh FOLDER GO: builds hog.go as the container image hog:1 into FOLDER/hog.tar, and the program itself into FOLDER/hog.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
cd "$1"
GO111MODULE=off CGO_ENABLED=0 "$2" build -trimpath -ldflags='-s -w' -o hog "$here/hog.go"
tar --create --file layer.tar hog
layer=$(sha256sum layer.tar | cut -d ' ' -f 1)
cat >config.json <<END
{"architecture": "amd64", "os": "linux", "config": {"Entrypoint": ["/hog"]}, "rootfs": {"type": "layers", "diff_ids": ["sha256:$layer"]}}
END
echo '[{"Config": "config.json", "RepoTags": ["docker.io/library/hog:1"], "Layers": ["layer.tar"]}]' >manifest.json
tar --create --file hog.tar manifest.json config.json layer.tar
rm manifest.json config.json layer.tar
