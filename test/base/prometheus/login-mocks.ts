/** Login services and a backend on loopback, with made-up credentials. None of them uses a vendor's library. */
import { createHash, createHmac } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import { dirname } from 'node:path';
import { createAuthority, issueCertificate } from './certificates.ts';
import { temporaryFile } from './settings.ts';
import { type Answerer, ONE_SAMPLE, sendJson, startWireServer, type WireRequest } from './wire-server.ts';

export const authority = await createAuthority('login authority');
const certificate = await issueCertificate('127.0.0.1', authority);
export const tls = { key: certificate.private, cert: certificate.cert };

export const lifetimeMs = 3_600_000;
export const region = 'eu-west-1';
const role = 'arn:aws:iam::000000000000:role/reader';

const sha256 = (text: string) => createHash('sha256').update(text).digest('hex');
const encode = (text: string) =>
  encodeURIComponent(text).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);

/** Signature Version 4, computed from the received bytes. */
function isSigned({ method, path = '', headers, body }: WireRequest, service: string, secret: string) {
  const [, names = '', signature] =
    /SignedHeaders=(\S+), Signature=(\w+)$/.exec(headers.authorization ?? '') ?? [];
  const time = String(headers['x-amz-date']);
  const scope = [time.slice(0, 8), region, service, 'aws4_request'];
  const [pathname, search = ''] = path.split('?');
  const query = search
    .split('&')
    .map((pair) => pair.split('=').map((part) => encode(decodeURIComponent(part))));
  const canonical = [
    method,
    pathname,
    query
      .sort()
      .map((pair) => pair.join('='))
      .join('&'),
    names
      .split(';')
      .map((name) => `${name}:${headers[name]}\n`)
      .join(''),
    names,
    sha256(body),
  ].join('\n');
  const expected = [
    ...scope,
    ['AWS4-HMAC-SHA256', time, scope.join('/'), sha256(canonical)].join('\n'),
  ].reduce<Buffer>(
    (key, part) => createHmac('sha256', key).update(part).digest(),
    Buffer.from(`AWS4${secret}`),
  );
  return names.includes('host') && signature === expected.toString('hex');
}

interface Platform {
  setUp(
    url: string,
    secretFile: string,
  ): { flags: Record<string, string>; environment?: Record<string, string> };
  /** The content of the file with the secret. */
  file?(secret: string): string;
  accepts(request: WireRequest, secret: string): boolean;
  readonly denied: RegExp;
}

const has = ({ form }: WireRequest, fields: Record<string, string>) =>
  Object.entries(fields).every(([name, value]) => form.get(name) === value);

const oauth2 = {
  setUp: (url: string, file: string) => ({
    flags: {
      'oauth2.token-url': `${url}/token`,
      'oauth2.client-id': 'reader',
      'oauth2.client-secret-file': file,
      'oauth2.scopes': 'read,metrics',
      'oauth2.endpoint-params': 'audience=a=b',
    },
  }),
  denied: /oauth2\.scopes/,
};
const grant = { grant_type: 'client_credentials', scope: 'read metrics', audience: 'a=b' };

export const platforms = {
  'AWS with the role of a service account': {
    setUp: (_url, file) => ({
      flags: { 'sigv4.region': region },
      environment: { AWS_ROLE_ARN: role, AWS_WEB_IDENTITY_TOKEN_FILE: file },
    }),
    accepts: (request, secret) =>
      has(request, { Action: 'AssumeRoleWithWebIdentity', RoleArn: role, WebIdentityToken: secret }),
    denied: /aps:QueryMetrics/,
  },
  'AWS with a profile and a role': {
    setUp: (_url, file) => ({
      flags: {
        'sigv4.region': region,
        'sigv4.profile': 'sre',
        'sigv4.role-arn': role,
        'sigv4.external-id': 'ours',
      },
      environment: { AWS_SHARED_CREDENTIALS_FILE: file },
    }),
    file: (secret) => `[sre]\naws_access_key_id=MADE-UP\naws_secret_access_key=${secret}\n`,
    accepts: (request, secret) =>
      has(request, { Action: 'AssumeRole', RoleArn: role, ExternalId: 'ours' }) &&
      isSigned(request, 'sts', secret),
    denied: /aps:QueryMetrics/,
  },
  'OAuth 2.0': {
    ...oauth2,
    accepts: (request, secret) =>
      has(request, grant) && request.headers.authorization === `Basic ${btoa(`reader:${encode(secret)}`)}`,
  },
  'OAuth 2.0 with the secret in the form': {
    ...oauth2,
    accepts: (request, secret) => has(request, { ...grant, client_id: 'reader', client_secret: secret }),
  },
  Azure: {
    setUp: (_url, file) => ({
      flags: { 'azuread.workload-identity': 'true' },
      environment: { AZURE_CLIENT_ID: 'reader', AZURE_TENANT_ID: 'ours', AZURE_FEDERATED_TOKEN_FILE: file },
    }),
    accepts: (request, secret) =>
      request.path?.split('?')[0] === '/ours/oauth2/v2.0/token' &&
      has(request, {
        grant_type: 'client_credentials',
        client_id: 'reader',
        client_assertion: secret,
        scope: 'https://prometheus.monitor.azure.com/.default',
      }),
    denied: /Monitoring Data Reader/,
  },
  Google: {
    setUp: (url, file) => ({
      flags: { 'google-iam': 'true' },
      environment: {
        GOOGLE_APPLICATION_CREDENTIALS: temporaryFile(
          JSON.stringify({
            type: 'external_account',
            audience: 'made-up',
            subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
            token_url: `${url}/v1/token`,
            credential_source: { file },
          }),
        ),
      },
    }),
    accepts: (request, secret) =>
      has(request, { subject_token: secret, scope: 'https://www.googleapis.com/auth/monitoring.read' }),
    denied: /roles\/monitoring\.viewer/,
  },
} satisfies Record<string, Platform>;

export type PlatformName = keyof typeof platforms;

/** Errors repeat the request, as some gateways do. */
function refuse(response: ServerResponse, { form, body, headers }: WireRequest) {
  const text = `not trusted: ${body} ${[...form.values()]} ${headers.authorization}`;
  if (!form.has('Action'))
    return sendJson(response, { error: 'invalid_client', error_description: text }, 401);
  const error = `<Code>AccessDenied</Code><Message>${text.replaceAll('&', '&amp;')}</Message>`;
  response.writeHead(403).end(`<ErrorResponse><Error>${error}</Error></ErrorResponse>`);
}

function issue(response: ServerResponse, { form }: WireRequest, token: string) {
  const action = form.get('Action');
  if (action === null) {
    return sendJson(response, { access_token: token, token_type: 'Bearer', expires_in: lifetimeMs / 1000 });
  }
  const keys = Object.entries({
    AccessKeyId: 'TEMPORARY',
    SecretAccessKey: `key-of-${token}`,
    SessionToken: token,
    Expiration: new Date(Date.now() + lifetimeMs).toISOString(),
  }).map(([name, value]) => `<${name}>${value}</${name}>`);
  response.end(
    `<${action}Response><${action}Result><Credentials>${keys.join('')}</Credentials></${action}Result></${action}Response>`,
  );
}

/** Every secret and token contains "S3cret". */
export async function startPlatform(
  name: PlatformName,
  answer: Answerer = (response) => sendJson(response, ONE_SAMPLE),
) {
  const { setUp, accepts, file = (secret: string) => secret }: Platform = platforms[name];
  const state = {
    secret: 'S3cret+/first=',
    issued: 0,
    denied: 0,
    isAllowed: true,
    expiries: new Map<string, number>(),
  };
  const secretFile = temporaryFile(file(state.secret));
  const service = await startWireServer((response, request) => {
    if (!accepts(request, state.secret)) return refuse(response, request);
    const token = `S3cret-token-${++state.issued}`;
    state.expiries.set(token, Date.now() + lifetimeMs);
    issue(response, request, token);
  }, tls);
  const backend = await startWireServer((response, request, count) => {
    const { authorization = '', 'x-amz-security-token': session } = request.headers;
    const token = String(session ?? /^Bearer (.+)/.exec(authorization)?.[1]);
    const isGenuine = !name.startsWith('AWS') || isSigned(request, 'aps', `key-of-${token}`);
    if (state.isAllowed && isGenuine && Date.now() < (state.expiries.get(token) ?? 0))
      return answer(response, request, count);
    state.denied += 1;
    sendJson(response, { message: `denied: ${token}` }, 403);
  });
  const { flags, environment } = setUp(service.url, secretFile);
  const own = Object.entries({ ...flags, url: `${backend.url}/workspaces/ws-1` });
  return {
    state,
    service,
    backend,
    secretFile,
    file,
    flags: Object.fromEntries(own.map(([flag, value]) => [`prometheus.${flag}`, value])),
    // The libraries find neither the user's credentials nor a metadata server.
    environment: {
      HOME: dirname(secretFile),
      AWS_EC2_METADATA_DISABLED: 'true',
      METADATA_SERVER_DETECTION: 'none',
      AWS_ENDPOINT_URL: service.url,
      AZURE_AUTHORITY_HOST: service.url,
      NODE_EXTRA_CA_CERTS: temporaryFile(authority.cert),
      ...environment,
    },
  };
}
