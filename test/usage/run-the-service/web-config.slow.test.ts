import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { hashSync } from 'bcryptjs';
import { expect, it } from 'vitest';
import { findFreePort } from '../../../demo/loopback.ts';
import { createAuthority, issueCertificate } from '../../base/prometheus/certificates.ts';
import { folderWith } from '../../show/service/api/access/web-config-files.ts';
import { startProcess } from '../../support/process.ts';

/** A service without data, because logins don't depend on it. */
async function serve(files: Readonly<Record<string, string>>) {
  const file = join(folderWith(files), 'web.yaml');
  const address = `127.0.0.1:${await findFreePort()}`;
  const service = startProcess([
    'serve',
    '--prometheus.url=http://127.0.0.1:9',
    `--web.listen-address=${address}`,
    `--web.config.file=${file}`,
  ]);
  await service.outputWhen(/listening/);
  return { service, file, address };
}

it('requires a password, answers others while it compares one, and follows changes', async () => {
  // A cost of 11 takes about 0.15 s of CPU.
  const slow = `slow: "${hashSync('b', 11)}"`;
  const config = (password: string) => `basic_auth_users: { alice: "${hashSync(password, 4)}", ${slow} }`;
  const { service, file, address } = await serve({ 'web.yaml': config('before') });
  const statusFor = async (credentials: string): Promise<number> => {
    const authorization = `Basic ${Buffer.from(credentials).toString('base64')}`;
    return (await fetch(`http://${address}/metrics`, { headers: { authorization } })).status;
  };
  expect((await fetch(`http://${address}/api/v1/status`)).status).toBe(401);
  expect((await fetch(`http://${address}/-/healthy`)).status).toBe(200);
  expect(await statusFor('alice:before')).toBe(200);
  let ended = 0;
  const tries = ['x', 'y', 'z'].map(async (password) => {
    expect(await statusFor(`slow:${password}`)).toBe(401);
    ended += 1;
  });
  // Known passwords are accepted immediately.
  expect(await statusFor('alice:before')).toBe(200);
  expect(ended).toBeLessThan(3);
  await Promise.all(tries);
  writeFileSync(file, config('after'));
  await service.outputWhen(/web configuration reloaded/);
  expect(await statusFor('alice:before')).toBe(401);
  expect(await statusFor('alice:after')).toBe(200);
  await service.stop();
  expect(await service.ended).toBe(0);
});

it('supports TLS, and logs its address', async () => {
  const { cert: ca, ...authority } = await createAuthority('test authority');
  const { cert, private: key } = await issueCertificate('127.0.0.1', { cert: ca, ...authority });
  const text = 'tls_server_config: { cert_file: tls.crt, key_file: tls.key }';
  const files = { 'web.yaml': text, 'tls.crt': cert, 'tls.key': key };
  const { service, address } = await serve(files);
  const status = await new Promise((resolve, reject) => {
    request(`https://${address}/metrics`, { ca }, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end();
  });
  expect(status).toBe(200);
  expect(service.output()).toMatch(/"url":"https:.*"msg":"listening"/);
});
