import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { findInPath, tools } from '../../demo/tools.ts';
import { obtain, run } from './tool-cache.ts';

/** promtool is among them, because it evaluates the rules with an engine of its own. */
const servers = [tools.prometheus, tools.promtool, tools.victoriaMetrics];

/** Unpacks packages of another Debian suite from the machine's own mirror. apt checks their signatures, and installs nothing. */
const unpackScript = `
set -eu
cd "$1"; suite=$2; shift 2
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -m 1 '/debian/$') ||
  { echo 'apt has no Debian mirror. Put Prometheus 3, promtool and VictoriaMetrics in your PATH.' >&2; exit 1; }
mkdir -p apt/partial apt/sources
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >apt/sources/suite.list
printf '#clear APT::Update::%s;\\n' Pre-Invoke Post-Invoke Post-Invoke-Success Post-Invoke-Stats >apt.conf
confined() {
  apt-get -qq -c apt.conf -o APT::Sandbox::User= -o Dir::Etc::SourceList=/dev/null -o Dir::State::Status=/dev/null \\
    -o Dir::Etc::SourceParts="$PWD/apt/sources" -o Dir::State::Lists="$PWD/apt" -o Dir::Cache="$PWD/apt" "$@"
}
confined update
confined download "$@"
for file in *.deb; do dpkg-deb --extract "$file" .; done
rm -r apt apt.conf *.deb
`;

function versionText(program: string): string {
  const { stdout, stderr } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return `${stdout ?? ''}${stderr ?? ''}`.split('\n')[0] ?? '';
}

/** Returns PATH if no suite is chosen and it has Prometheus 3 or later, and otherwise a folder with the suite's programs. */
async function searchPath(): Promise<string | undefined> {
  const { EVICTRANK_DEBIAN_SUITE: chosen, PATH } = process.env;
  const major = Number(/, version (\d+)/.exec(versionText('prometheus'))?.[1]);
  if (!chosen && major >= 3) return PATH;
  const suite = chosen || 'sid';
  const packages = servers.map(({ aptPackages }) => aptPackages[0]);
  const folder = await obtain(`debian-${suite}`, async (into) => {
    await run('sh', ['-c', unpackScript, 'unpack', into, suite, ...packages]);
  });
  return join(folder, 'usr/bin');
}

/** Vitest runs this before the tests, which inherit the variables. A variable that is already set is kept. */
export async function setup(): Promise<void> {
  for (const { environmentVariable: variable, programs } of servers) {
    const program = process.env[variable] || findInPath(programs, await searchPath());
    if (program === undefined)
      throw new Error(`${programs[0]} is missing: put it in your PATH, or set ${variable}`);
    process.env[variable] = program;
    console.log(`${variable}=${program} ${versionText(program)}`);
  }
}
