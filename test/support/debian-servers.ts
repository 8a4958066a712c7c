import { join } from 'node:path';
import { obtain, run } from './tool-cache.ts';

const debian = { suite: 'forky', prometheus: '3.5.3' } as const;

/** With package lists of its own, so it needs no root and changes nothing on the machine. */
const unpackScript = `
set -e; cd "$1"; mkdir -p apt/partial
echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian ${debian.suite} main' >sources.list
get() { apt-get -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/apt" -o "Dir::Cache=$PWD/apt" -o APT::Sandbox::User= "$@"; }
get update; get download 'prometheus=${debian.prometheus}*' 'promtool=${debian.prometheus}*' victoria-metrics
for file in *.deb; do dpkg-deb --extract "$file" .; done
rm -r apt *.deb
`;

/** Returns a folder with Prometheus 3, promtool and VictoriaMetrics from a newer Debian suite. They also run on Debian 12. */
export async function obtainDebianServers(): Promise<string> {
  const folder = await obtain(`debian-servers-${debian.prometheus}`, async (into) => {
    await run('sh', ['-c', unpackScript, 'unpack', into]).catch((cause: unknown) => {
      const what = `Prometheus ${debian.prometheus} could not be unpacked from Debian ${debian.suite}`;
      throw new Error(`${what}. Set PROMETHEUS_BIN to the path of a Prometheus 3.`, { cause });
    });
  });
  return join(folder, 'usr/bin');
}
