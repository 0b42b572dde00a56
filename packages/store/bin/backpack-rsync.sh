#!/bin/sh
# Copies the directories of a cluster's stores with rsync, and back. Unlike `backpack restore`, this keeps each store's identity, by
# which the cluster recognises a restored store and does not trust it until it is repaired.
set -eu

usage() {
  cat <<'EOF'
Usage: backpack-rsync backup <store>... <directory>
       backpack-rsync restore <copy>... <directory>

Copies each store to the folder of the same name in <directory>. A store may run during a backup, and must be stopped for a restore.
Everything is checked before anything is copied.

Examples:
  backpack-rsync backup /var/lib/backpack-store/* /backup
  backpack-rsync restore /backup/10001 /var/lib/backpack-store

Exit code 0: done. 1: failed or refused, or `backpack check` has found a problem in a copy. 2: invalid arguments.
EOF
}

fail() {
  printf 'Error: %s\n' "$1" >&2
  exit 1
}

backpack() {
  node "$(dirname -- "$(realpath -- "$0")")/backpack.cjs" "$@"
}

# `rsync --delete` from an unmounted disk would empty its destination.
check_source() {
  [ -f "$1/store.json" ] || fail "$1 is not a store: it has no store.json. Check that its disk is mounted."
}

uuid_of() {
  sed -n 's/.*"uuid": *"\([^"]*\)".*/\1/p' "$1/store.json"
}

is_empty() {
  [ -z "$(find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found | head -n 1)" ]
}

check_backup() {
  if [ -f "$2/store.json" ]; then
    [ "$(uuid_of "$1")" = "$(uuid_of "$2")" ] ||
      fail "$2 is the copy of another store than $1. If $1 has a new disk and is complete, remove $2."
  elif [ -d "$2" ] && [ ! -d "$2/volumes" ] && ! is_empty "$2"; then
    fail "$2 is neither empty nor the copy of a store."
  fi
}

check_restore() {
  [ -f "$2/store.json" ] || { [ -d "$2" ] && mountpoint -q "$2" && is_empty "$2"; } ||
    fail "$2 is neither a store nor an empty mount point. Check that its disk is mounted."
  for lock in "$2"/lock-*; do
    pid=${lock##*/lock-}
    if [ -e "$lock" ] && ps -p "${pid%%-*}" >/dev/null; then fail "The store in $2 is running. Stop it first."; fi
  done
}

# Timestamps are compared exactly, because erasure changes a volume without changing its size.
copy() {
  rsync -a --modify-window=-1 --exclude /lost+found "$@"
}

# The hold keeps compaction from removing a volume before it is copied. The name index and the variants are regenerated.
run_backup() {
  backpack hold "$1"
  for attempt in 1 2 3; do
    status=0
    copy --delete-after --exclude '/lock-*' --exclude /hold.json --exclude '/incoming/*' --exclude /names --exclude /sizes \
      --exclude '*.tmp' "$1/" "$2/" || status=$?
    # With 24, a file has vanished during the copy.
    [ "$status" = 24 ] || break
  done
  backpack hold "$1" --release
  [ "$status" = 0 ] || fail "rsync has failed with $status in attempt $attempt, so $2 may be incomplete."
  backpack check "$2" || result=1
}

run_restore() {
  copy --delete "$1/" "$2/" || fail "rsync has failed, so $2 may be incomplete. Do not start its store, and repeat the restore."
  printf 'Restored %s to %s\n' "$1" "$2"
}

case ${1-} in
  -h | --help) usage && exit 0 ;;
  --version) backpack --version && exit 0 ;;
  backup | restore) [ $# -ge 3 ] || { usage >&2 && exit 2; } ;;
  '') usage >&2 && exit 1 ;;
  *) usage >&2 && exit 2 ;;
esac
action=$1
shift
for directory; do :; done
[ -d "$directory" ] || fail "$directory is not a directory. Check that its disk is mounted."
# In an absolute path, rsync takes neither a dash for an option nor a colon for a host.
directory=$(realpath -- "$directory")

result=0
for step in check run; do
  left=$#
  names=/
  for given; do
    [ $((left -= 1)) -gt 0 ] || break
    check_source "$given"
    source=$(realpath -- "$given")
    name=$(basename -- "$given")
    case $name in . | ..) name=$(basename -- "$source") ;; esac
    case $names in */"$name"/*) fail "Two stores have the name $name." ;; esac
    names=$names$name/
    case $directory/$name/ in "$source"/*) fail "$source and $directory/$name overlap." ;; esac
    "${step}_$action" "$source" "$directory/$name"
  done
done
exit "$result"
