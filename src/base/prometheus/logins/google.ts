import { type AuthClient, GoogleAuth } from 'google-auth-library';
import type { Credential } from '../connection.ts';
import { readOptional } from '../credential-files.ts';
import { bearerCredential, type Exchange, type LoginContext } from './credential.ts';

/** A client, and those inside it for federation and impersonation. */
interface Sender extends Pick<AuthClient, 'transporter'> {
  readonly stsCredential?: Sender;
  readonly sourceClient?: Sender;
}

/** Application Default Credentials: a file, the login of gcloud, or the metadata server of GKE. */
export async function logIn({ settings, exchange }: LoginContext): Promise<Credential> {
  const file = settings.prometheusGoogleCredentialsFile;
  // If the file can't be read, this names the flag.
  await readOptional(file, '--prometheus.google-iam.credentials-file');
  const auth = new GoogleAuth({
    scopes: ['https://www.googleapis.com/auth/monitoring.read'],
    // The project is in the URL. Without one here, the library would run gcloud and call an API to find it.
    projectId: '-',
  });
  // The file is as trusted as that of GOOGLE_APPLICATION_CREDENTIALS. The library's other readers print a warning at each login.
  const client = await (file === undefined
    ? auth.getClient()
    : auth._getApplicationCredentialsFromFilePath(file));
  sendThrough(fetchWith(exchange), client);
  const { token } = await client.getAccessToken();
  const { quotaProjectId: project, credentials } = client;
  return bearerCredential(
    token,
    credentials.expiry_date ?? undefined,
    project ? { 'x-goog-user-project': project } : {},
  );
}

/** The option `transporterOptions` doesn't reach the inner clients, which would bypass the proxy and redaction. */
function sendThrough(send: typeof fetch, client: object | undefined): void {
  if (client === undefined) return;
  const { transporter, stsCredential, sourceClient } = client as Sender;
  transporter.defaults.fetchImplementation = send;
  for (const inner of [stsCredential, sourceClient]) sendThrough(send, inner);
}

function fetchWith(exchange: Exchange): typeof fetch {
  return async (url, { method = 'GET', headers, body } = {}) => {
    const response = await exchange({
      method,
      url: new URL(String(url)),
      headers: Object.fromEntries(new Headers(headers)),
      body: body?.toString(),
    });
    return new Response(response.body || null, response);
  };
}
