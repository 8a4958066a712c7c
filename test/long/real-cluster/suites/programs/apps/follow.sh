# follow COMMAND: runs it once for each MiB by which the number in the file $TARGET rises.
follow() {
  kept=0
  while sleep 1; do
    read -r wanted <"$TARGET" || true
    while [ "$kept" -lt "$wanted" ]; do
      kept=$((kept + 1))
      "$1" "$kept"
    done
  done
}
