# Serves one file for each MiB, and requests them all every few seconds.
. /apps/follow.sh
mkdir -p /data/www
cat >/data/nginx.conf <<END
daemon off; pid /data/pid; error_log stderr;
events {}
http {
  access_log off; client_body_temp_path /data/a; proxy_temp_path /data/b; fastcgi_temp_path /data/c;
  uwsgi_temp_path /data/d; scgi_temp_path /data/e;
  server { listen unix:/data/socket; root /data/www; }
}
END
publish() { dd if=/dev/zero of="/data/www/$1" bs=1M count=1 conv=fsync status=none; }
follow publish &
while sleep 8; do curl --silent --unix-socket /data/socket "http://localhost/[1-$(cat "$TARGET")]" >/dev/null; done &
exec /programs/usr/sbin/nginx -e stderr -c /data/nginx.conf
