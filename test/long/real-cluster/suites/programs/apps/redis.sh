# Stores one value for each MiB.
. /apps/follow.sh
export LD_LIBRARY_PATH=/programs/usr/lib/x86_64-linux-gnu
# Debian's redis-server is a link to this program.
ln -sf /programs/usr/bin/redis-check-rdb /data/redis-server
client() { /programs/usr/bin/redis-cli -s /data/socket "$@" >/dev/null; }
store() { echo "EVAL \"return redis.call('set', 'k$1', string.rep('x', 1048000))\" 0"; }
{
  until client ping; do sleep 1; done
  follow store | client
} &
exec /data/redis-server --port 0 --unixsocket /data/socket --dir /data --save ''
