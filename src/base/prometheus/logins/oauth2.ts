import type { Credential } from '../connection.ts';
import { readCredential } from '../credential-files.ts';
import { base64, formEncoded } from '../redaction.ts';
import { formHeaders, type HeaderValues, type HttpResponse } from '../transport.ts';
import { bearerCredential, type LoginContext } from './credential.ts';
import { acceptedJson } from './exchange.ts';

interface TokenAnswer {
  readonly access_token?: unknown;
  /** Seconds. Some services send them as text. */
  readonly expires_in?: unknown;
}

/** The client credentials grant (RFC 6749, section 4.4). */
export async function logIn({ settings, exchange, hide }: LoginContext): Promise<Credential> {
  const { prometheusOauth2ClientId: id = '', prometheusOauth2Scopes: scopes } = settings;
  const url = new URL(settings.prometheusOauth2TokenUrl ?? '');
  const secret = await readCredential(
    settings.prometheusOauth2ClientSecretFile ?? '',
    '--prometheus.oauth2.client-secret-file',
  );
  hide(secret);
  const grant = {
    grant_type: 'client_credentials',
    ...(scopes.length > 0 && { scope: scopes.join(' ') }),
    ...Object.fromEntries(settings.prometheusOauth2EndpointParams),
  };
  const post = (form: Record<string, string>, headers: HeaderValues = {}): Promise<HttpResponse<string>> =>
    exchange({
      method: 'POST',
      url,
      headers: { Accept: 'application/json', ...formHeaders, ...headers },
      body: new URLSearchParams(form).toString(),
    });

  const sentMs = Date.now();
  let response = await post(grant, {
    Authorization: `Basic ${base64(`${formEncoded(id)}:${formEncoded(secret)}`)}`,
  });
  // Some services accept the secret only in the form.
  if ([400, 401, 403].includes(response.status)) {
    response = await post({ ...grant, client_id: id, client_secret: secret });
  }
  const answer = acceptedJson(url, response) as TokenAnswer | null;
  const seconds = Number(answer?.expires_in);
  return bearerCredential(answer?.access_token, seconds > 0 ? sentMs + seconds * 1000 : undefined);
}
