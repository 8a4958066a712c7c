import { X509Certificate } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createSecureContext, type TlsOptions } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { ConfigError, parseSecretYaml } from '../../../base/config/load.ts';
import { describeError } from '../../../base/foundation/errors.ts';
import type { FileError } from '../../../base/foundation/file-limits.ts';
import { readText } from '../../../base/foundation/files.ts';
import type { Logger } from '../../../base/foundation/logger.ts';

/** Logins and TLS certificates of the service. */
export interface WebConfig {
  /** undefined = plain HTTP. */
  readonly tls: TlsOptions | undefined;
  /** bcrypt hash by user name. */
  readonly users: ReadonlyMap<string, string>;
  readonly bearerTokens: readonly string[];
}

/** No login, plain HTTP. */
export const openAccess: WebConfig = { tls: undefined, users: new Map(), bearerTokens: [] };

export function requiresLogin({ users, bearerTokens }: WebConfig): boolean {
  return users.size > 0 || bearerTokens.length > 0;
}

const file = z.string().min(1, 'must name a file');
const tlsVersion = z
  .enum(['TLS12', 'TLS13'], 'must be TLS12 or TLS13')
  .transform((version) => (({ TLS12: 'TLSv1.2', TLS13: 'TLSv1.3' }) as const)[version]);

const tlsSection = z
  .strictObject({
    cert_file: file,
    key_file: file,
    // The other types of Go's `crypto/tls` also accept clients without a valid certificate.
    client_auth_type: z
      .enum(
        ['NoClientCert', 'RequireAndVerifyClientCert'],
        'must be NoClientCert or RequireAndVerifyClientCert',
      )
      .default('NoClientCert'),
    client_ca_file: file.optional(),
    min_version: tlsVersion.default('TLSv1.2'),
    max_version: tlsVersion.default('TLSv1.3'),
  })
  .refine((tls) => tls.min_version <= tls.max_version, 'min_version is above max_version')
  // Without client_ca_file, Node would accept certificates of the public authorities, which anyone can get.
  .refine(
    (tls) => (tls.client_auth_type === 'NoClientCert') === (tls.client_ca_file === undefined),
    'set both client_ca_file and client_auth_type RequireAndVerifyClientCert, or neither',
  );

/** Version, cost, 22 characters of salt and 31 of hash. A cost above 14 takes more than a second of CPU. */
const bcryptHash = z
  .string('must be a bcrypt hash')
  .regex(
    /^\$2[aby]\$(?:0[4-9]|1[0-4])\$[./A-Za-z0-9]{53}$/,
    'must be a bcrypt hash with a cost from 4 to 14, as printed by htpasswd -nBC 10 "", never the password itself',
  );

/**
 * TLS and basic auth in the format of Prometheus and its exporters (prometheus/exporter-toolkit
 * `docs/web-configuration.md`). `bearer_token_files` is an extension.
 */
const sections = z.strictObject({
  tls_server_config: tlsSection.optional(),
  basic_auth_users: z
    .record(
      // In the header, the name ends at the first colon (RFC 7617, section 2).
      z.string().regex(/^[^:\p{Cc}]+$/u, 'a user name must not be empty or contain a colon'),
      bcryptHash,
    )
    .default({}),
  bearer_token_files: z.array(file).default([]),
});

/** Shorter tokens can be guessed. */
const shortestToken = 16;

/**
 * Reads the file and every file it names, relative to its own folder.
 * @throws ConfigError with all problems, but without secrets.
 */
export async function readWebConfig(path: string): Promise<WebConfig> {
  const problems: string[] = [];
  const read = async (what: string, named: string): Promise<Buffer | undefined> => {
    try {
      return Buffer.from(await readText(resolve(dirname(path), named)));
    } catch (error) {
      // The name is left out, because it may be the secret itself.
      problems.push(`${what} ${(error as FileError).problem}`);
      return undefined;
    }
  };
  const failIfWrong = (): void => {
    if (problems.length > 0) throw new ConfigError(problems.map((problem) => `${path}: ${problem}`));
  };

  const text = await readText(resolve(path)).catch((error: FileError) => {
    throw new ConfigError([`the file of --web.config.file ${error.problem}`]);
  });
  const { content, problem } = parseSecretYaml(text);
  if (problem !== undefined) problems.push(`it ${problem}`);
  failIfWrong();
  // An empty file means no TLS and no login, as in the exporters.
  const { data: config, error } = sections.safeParse(content ?? {});
  problems.push(...(error?.issues.flatMap(describeIssue) ?? []));
  failIfWrong();
  const { tls_server_config: tlsFiles, basic_auth_users: users = {}, bearer_token_files = [] } = config ?? {};

  const tls = tlsFiles && {
    cert: await read('cert_file', tlsFiles.cert_file),
    key: await read('key_file', tlsFiles.key_file),
    ca: tlsFiles.client_ca_file && (await read('client_ca_file', tlsFiles.client_ca_file)),
    minVersion: tlsFiles.min_version,
    maxVersion: tlsFiles.max_version,
    requestCert: tlsFiles.client_auth_type === 'RequireAndVerifyClientCert',
    rejectUnauthorized: true,
  };
  if (tls?.cert !== undefined && tls.key !== undefined) problems.push(...certificateProblems(tls));
  const bearerTokens: string[] = [];
  for (const [i, named] of bearer_token_files.entries()) {
    const token = (await read(`entry ${i + 1} of bearer_token_files`, named))?.toString('utf8').trim();
    if (token !== undefined) bearerTokens.push(token);
    if (token !== undefined && !(token.length >= shortestToken && /^[\x21-\x7e]+$/.test(token))) {
      problems.push(
        `${named} must hold one token of at least ${shortestToken} printable characters without spaces`,
      );
    }
  }
  failIfWrong();
  return { tls, users: new Map(Object.entries(users)), bearerTokens };
}

/** One issue can name several keys. Values are secret and never repeated. */
function describeIssue(issue: z.core.$ZodIssue): string[] {
  const path = issue.path.map(String);
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => `${[...path, key].join('.')} is not known or not supported`);
  }
  // The message about an invalid key is nested in the issue of its record.
  const message = issue.code === 'invalid_key' ? (issue.issues[0]?.message ?? issue.message) : issue.message;
  return [path.length === 0 ? message : `${path.join('.')}: ${message}`];
}

/** Reports OpenSSL's codes, such as ERR_OSSL_X509_KEY_VALUES_MISMATCH, because its messages can quote the file. */
function certificateProblems({ cert, key, ca }: TlsOptions): string[] {
  const problems: string[] = [];
  const attempt = (failure: string, use: () => unknown): void => {
    try {
      use();
    } catch (error) {
      problems.push(`${failure} (${(error as NodeJS.ErrnoException).code ?? 'unknown error'})`);
    }
  };
  attempt('cert_file and key_file are not a certificate with its key, both PEM', () =>
    createSecureContext({ cert, key }),
  );
  if (ca) attempt('client_ca_file holds no certificate in PEM', () => new X509Certificate(ca as Buffer));
  return problems;
}

interface WatchDeps {
  readonly file: string | undefined;
  readonly logger: Logger;
  readonly onChange: (config: WebConfig) => void;
  readonly intervalMs?: number;
}

/**
 * Reads the file now and every few seconds: Kubernetes updates a mounted secret by moving a link, which file system events
 * miss. If a change is invalid, it is logged once and the previous configuration stays active.
 * @throws ConfigError if the file is invalid at the start.
 */
export async function watchWebConfig({ file, logger, onChange, intervalMs = 5_000 }: WatchDeps) {
  let current = file === undefined ? openAccess : await readWebConfig(file);
  let lastProblem: string | undefined;
  let isStopped = file === undefined;

  async function reread(path: string): Promise<void> {
    const next = await readWebConfig(path).catch((error: unknown) =>
      error instanceof ConfigError ? error.problems.join('; ') : describeError(error),
    );
    const problem = typeof next === 'string' ? next : restartProblem(current, next);
    if (problem !== undefined && problem !== lastProblem) {
      logger.error({ file: path, error: problem }, 'invalid web configuration; the last one stays active');
    }
    lastProblem = problem;
    if (problem !== undefined || typeof next === 'string' || isDeepStrictEqual(next, current)) return;
    current = next;
    onChange(next);
    logger.info({ file: path }, 'web configuration reloaded');
  }

  async function follow(path: string): Promise<void> {
    while (!isStopped) {
      await delay(intervalMs, undefined, { ref: false });
      await reread(path);
    }
  }
  if (file !== undefined) void follow(file);
  return {
    current: () => current,
    stop: () => {
      isStopped = true;
    },
  };
}

/**
 * Why the change needs a restart; undefined if it doesn't. A file that is empty or cut off can be valid, so a reload never
 * removes a protection.
 */
function restartProblem(before: WebConfig, after: WebConfig): string | undefined {
  // `requestCert` is undefined without TLS, so this also detects that TLS was turned on or off.
  if (before.tls?.requestCert !== after.tls?.requestCert) {
    return 'restart to turn TLS or client certificates on or off';
  }
  if (requiresLogin(before) && !requiresLogin(after)) {
    return 'it has no users or tokens; restart to turn the login off';
  }
  const isOlderTls = (after.tls?.minVersion ?? '') < (before.tls?.minVersion ?? '');
  return isOlderTls ? 'restart to lower min_version' : undefined;
}
