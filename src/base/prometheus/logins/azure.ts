import {
  ConfidentialClientApplication,
  type INetworkModule,
  type NetworkRequestOptions,
} from '@azure/msal-node';
import type { Credential } from '../connection.ts';
import { readCredential } from '../credential-files.ts';
import { bearerCredential, type Exchange, type LoginContext } from './credential.ts';

const clouds = {
  AzurePublic: {
    login: 'https://login.microsoftonline.com',
    audience: 'https://prometheus.monitor.azure.com',
  },
  AzureChina: { login: 'https://login.chinacloudapi.cn', audience: 'https://prometheus.monitor.azure.cn' },
  AzureGovernment: {
    login: 'https://login.microsoftonline.us',
    audience: 'https://prometheus.monitor.azure.us',
  },
} as const;

/** Exchanges the token of the pod's service account for one of Microsoft Entra ID. */
export async function logIn({ settings, exchange }: LoginContext): Promise<Credential> {
  const cloud = clouds[settings.prometheusAzureCloud];
  const clientId = settings.prometheusAzureClientId ?? injected('AZURE_CLIENT_ID');
  const tenant = settings.prometheusAzureTenantId ?? injected('AZURE_TENANT_ID');
  const tokenFile = settings.prometheusAzureTokenFile ?? injected('AZURE_FEDERATED_TOKEN_FILE');
  const tokenSetting = settings.prometheusAzureTokenFile
    ? '--prometheus.azuread.workload-identity.token-file-path'
    : 'AZURE_FEDERATED_TOKEN_FILE';
  const { origin, host } = new URL(process.env.AZURE_AUTHORITY_HOST || cloud.login);
  const authority = `${origin}/${encodeURIComponent(tenant)}`;
  const application = new ConfidentialClientApplication({
    auth: {
      clientId,
      clientAssertion: await readCredential(tokenFile, tokenSetting),
      authority,
      // `knownAuthorities` and `authorityMetadata` keep the library from querying the public cloud, which other clouds may not
      // reach.
      knownAuthorities: [host],
      authorityMetadata: JSON.stringify({
        issuer: `${authority}/v2.0`,
        authorization_endpoint: `${authority}/oauth2/v2.0/authorize`,
        token_endpoint: `${authority}/oauth2/v2.0/token`,
        jwks_uri: `${authority}/discovery/v2.0/keys`,
      }),
    },
    system: { networkClient: networkClient(exchange) },
  });
  const result = await application.acquireTokenByClientCredential({ scopes: [`${cloud.audience}/.default`] });
  return bearerCredential(result?.accessToken, result?.expiresOn?.getTime());
}

/** Reads an environment variable that Azure's webhook adds to the pod. */
function injected(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set`);
  return value;
}

function networkClient(exchange: Exchange): INetworkModule {
  return {
    sendGetRequestAsync: () =>
      Promise.reject(new Error('the discovery of endpoints and regions is turned off')),
    async sendPostRequestAsync(url: string, { headers = {}, body }: NetworkRequestOptions = {}) {
      const response = await exchange({ method: 'POST', url: new URL(url), headers, body });
      return { ...response, body: JSON.parse(response.body) };
    },
  };
}
