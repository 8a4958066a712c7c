/**
 * Protects a service on loopback from DNS rebinding: a website can point its own name at 127.0.0.1, and its script may then
 * read the answers. The browser still sends that name as the host, so the service refuses names that it doesn't know.
 */
import { isIP } from 'node:net';
import type { RequestHandler } from 'express';
import type { Config } from '../../../base/config/options.ts';
import { HttpProblem } from '../shared/problem-details.ts';
import { requiresLogin, type WebConfig } from './web-config.ts';

/**
 * The names under which the service answers, in addition to IP addresses.
 * @param address the IP address on which it listens
 * @returns undefined unless that is loopback, because the names of a service in a network are unknown.
 */
export function hostNamesOf(
  { listen, webExternalUrls }: Pick<Config, 'listen' | 'webExternalUrls'>,
  address: string,
): readonly string[] | undefined {
  if (!/^(?:::1$|(?:::ffff:)?127\.)/.test(address)) return undefined;
  return ['localhost', listen.host ?? [], webExternalUrls.map((url) => new URL(url).hostname)]
    .flat()
    .map(plain);
}

function plain(name: string): string {
  return name.toLowerCase().replace(/\.$/, '');
}

/** A website has neither the login nor a certificate for its name, so a service with either answers all names. */
export function knownHosts(names: readonly string[], access: () => WebConfig): RequestHandler {
  return ({ hostname }, _response, next) => {
    // Only clients other than browsers omit the host.
    const name = plain(hostname || 'localhost');
    const isKnown = names.includes(name) || isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0;
    if (isKnown || requiresLogin(access()) || access().tls !== undefined) return next();
    throw new HttpProblem(
      403,
      'Unknown host name',
      'without a login, this service answers only localhost, IP addresses and its configured names: to add your name, start it with --web.external-url=http://NAME',
    );
  };
}
