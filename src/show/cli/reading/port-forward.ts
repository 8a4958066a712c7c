/**
 * Tells the user how to reach a Prometheus that the API server can't reach. A port-forward goes through the kubelet, which
 * firewalls leave open.
 */

import { sentences } from '../../../base/foundation/words.ts';
import { kubectl, shellWord } from '../../../explain/commands/spelling.ts';
import type { Candidate } from '../../../sources/discovery/candidates.ts';
import { defaultMimirTenant } from '../../../sources/discovery/proxy-client.ts';
import type { PrometheusSource } from '../../../sources/source.ts';
import type { PastedStep } from '../options/command-context.ts';
import { printedFlags } from '../options/command-target.ts';

const localPort = 9090;

/** @param namesService true if the command line has `--prometheus.service`. */
export function portForwardStep(
  service: Candidate,
  source: PrometheusSource,
  namesService: boolean,
): PastedStep {
  const { namespace, name, port, isTls, prefix, dialect } = service;
  const forward = ['port-forward', '-n', namespace, `service/${name}`, `${localPort}:${port}`];
  const url = `${isTls ? 'https' : 'http'}://localhost:${localPort}${prefix}`;
  const needsTenant = dialect === 'mimir' && source.config.prometheusTenant === undefined;
  const variables = sentences(
    `EVICTRANK_PROMETHEUS_URL=${url}`,
    dialect !== 'auto' && dialect !== 'prometheus' && `EVICTRANK_PROMETHEUS_DIALECT=${dialect}`,
    needsTenant && `EVICTRANK_PROMETHEUS_TENANT=${defaultMimirTenant}`,
    // With a URL, PriorityClasses are read from the cluster only if this setting is on.
    'EVICTRANK_KUBERNETES_PRIORITY_CLASSES=true',
  );
  // An option that names a cluster or a Service would override the URL in the variable, so the user must pass it as an option.
  const change = sentences(
    (namesService || Boolean(source.kubectlFlags?.length)) && ` with --prometheus.url=${shellWord(url)}`,
    namesService && ' instead of --prometheus.service',
  ).join('');
  return {
    text: `a firewall or NetworkPolicy may keep the API server from Prometheus. Run these two lines, and then your command again${change}:`,
    commands: [
      `${kubectl(forward, { kubectlFlags: printedFlags(source) })} &`,
      `export ${variables.map(shellWord).join(' ')}`,
    ],
  };
}
