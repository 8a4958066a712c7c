import { expect, it } from 'vitest';
import { unknownVariableWarnings } from '../../../src/base/config/unknown-variables.ts';
import { startSession } from '../../show/cli/session.ts';

it('warns about a misspelled variable without its value, and runs the command', async () => {
  const session = startSession({ environment: { EVICTRANK_PROMETHEUS_HEADERS: 'X-Key: secret' } });
  expect(await session.run('completion', 'bash')).toMatchObject({
    status: 0,
    stderr:
      'evictrank: EVICTRANK_PROMETHEUS_HEADERS is not a setting and is ignored; did you mean EVICTRANK_PROMETHEUS_HEADER?\n',
  });
  session.end();
});

it.each(['EVICTRANK', 'EVICTRANK_PROD'])(
  'accepts settings and the variables of the Service %s',
  (service) => {
    const links = [
      'SERVICE_HOST',
      'SERVICE_PORT',
      'SERVICE_PORT_HTTP',
      'PORT_80_TCP',
      'PORT_80_TCP_PROTO',
      'PORT_80_TCP_PORT',
      'PORT_80_TCP_ADDR',
    ];
    const names = [
      'PATH',
      'EVICTRANK_CONFIG_FILE',
      'EVICTRANK_LOG_FORMAT',
      ...links.map((link) => `${service}_${link}`),
    ];
    const environment = Object.fromEntries(names.map((name) => [name, 'x']));
    expect(unknownVariableWarnings({ ...environment, [`${service}_PORT`]: 'tcp://10.0.0.1:80' })).toEqual([]);
  },
);

it('warns about a port that a user set', () => {
  expect(unknownVariableWarnings({ EVICTRANK_PORT: '8080' })).toEqual([
    'EVICTRANK_PORT is not a setting and is ignored; see evictrank serve --help',
  ]);
});
