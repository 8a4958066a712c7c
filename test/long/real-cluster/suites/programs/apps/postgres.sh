# postgres.sh SHARED_BUFFERS SCALE: one session fills the shared buffers, and then leaks prepared statements.
set -e
. /apps/follow.sh
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
export PGDATA=/data/pg PGHOST=/data PGUSER=postgres
rm -rf $PGDATA /data/.s.*
initdb --username=postgres --auth=trust --no-sync --locale=C >/dev/null
# Without a restart, the container ends with a killed backend, as it does on cgroup v2.
printf '%s\n' "unix_socket_directories='/data'" "listen_addresses=''" fsync=off jit=off max_connections=20 restart_after_crash=off \
  enable_seqscan=off enable_bitmapscan=off max_parallel_workers_per_gather=0 >>$PGDATA/postgresql.conf
text=$(printf '%05000d' 0)
# These take about 1 MiB.
prepare() { for i in $(seq 25); do echo "prepare p$1_$i as select '$text';"; done; }
{
  until pg_isready -q; do sleep 1; done
  pgbench -i -q -s "$2" --unlogged-tables postgres
  { echo 'select sum(abalance) from pgbench_accounts where aid > 0;' && follow prepare; } | psql -qX -o /dev/null
} &
exec postgres -c shared_buffers="$1"
