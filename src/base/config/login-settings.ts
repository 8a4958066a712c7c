import { z } from 'zod';
import { type Combination, type OptionTable, option, type Settings } from './load.ts';
import { flagOption, textOption } from './option-kinds.ts';
import * as schema from './schemas.ts';

const parameters = z.array(
  z
    .string()
    .regex(/^[^=\s]+=/, 'must be NAME=VALUE, such as audience=prometheus')
    .transform((entry): [string, string] => {
      const at = entry.indexOf('=');
      return [entry.slice(0, at), entry.slice(at + 1)];
    }),
);

/** Logins that renew themselves. The names follow `remote_write` in the configuration of Prometheus. */
export const loginOptions = {
  prometheusSigv4Region: option({
    flag: 'prometheus.sigv4.region',
    value: 'REGION',
    default: '',
    schema: z
      .string()
      .regex(/^([a-z]+(-[a-z]+)+-\d+)?$/, 'must be an AWS region, such as eu-west-1')
      .pipe(schema.optionalText),
    help: 'Sign queries for Amazon Managed Service for Prometheus in this region, with the default AWS credentials.',
  }),
  prometheusSigv4Profile: textOption({
    flag: 'prometheus.sigv4.profile',
    value: 'NAME',
    help: 'AWS profile with the credentials.',
  }),
  prometheusSigv4RoleArn: textOption({
    flag: 'prometheus.sigv4.role-arn',
    value: 'ARN',
    help: 'AWS role to assume, such as one in the account of the workspace.',
  }),
  prometheusSigv4ExternalId: textOption({
    flag: 'prometheus.sigv4.external-id',
    value: 'ID',
    help: 'External ID that the AWS role requires.',
    withoutSecret: () => 'ID',
  }),
  prometheusOauth2TokenUrl: option({
    flag: 'prometheus.oauth2.token-url',
    value: 'URL',
    default: '',
    schema: schema.optionalUrl('https://login.example.com/token', '--prometheus.oauth2.client-secret-file'),
    help: 'Get tokens from this URL with OAuth 2.0 client credentials.',
  }),
  prometheusOauth2ClientId: textOption({
    flag: 'prometheus.oauth2.client-id',
    value: 'ID',
    help: 'OAuth 2.0 client ID.',
  }),
  prometheusOauth2ClientSecretFile: textOption({
    flag: 'prometheus.oauth2.client-secret-file',
    value: 'FILE',
    help: 'File with the OAuth 2.0 client secret. Reread for every token.',
  }),
  prometheusOauth2Scopes: option({
    flag: 'prometheus.oauth2.scopes',
    value: 'SCOPE,…',
    schema: schema.nameList,
    help: 'Scopes of the OAuth 2.0 token. Can be repeated.',
    isList: true,
  }),
  prometheusOauth2EndpointParams: option({
    flag: 'prometheus.oauth2.endpoint-params',
    value: 'NAME=VALUE',
    schema: parameters,
    help: 'Extra parameter of the token request, such as audience=prometheus. Can be repeated.',
    withoutSecret: (text) =>
      /^(?:audience|resource)=[^=]*$/.test(text) ? text : `${/^[\w-]+(?==)/.exec(text) ?? 'NAME'}=VALUE`,
    isList: true,
  }),
  prometheusAzureWorkloadIdentity: flagOption({
    flag: 'prometheus.azuread.workload-identity',
    help: 'Log in to an Azure Monitor workspace with the workload identity of the pod.',
  }),
  prometheusAzureClientId: textOption({
    flag: 'prometheus.azuread.workload-identity.client-id',
    value: 'ID',
    help: 'Client ID of the identity, instead of AZURE_CLIENT_ID.',
  }),
  prometheusAzureTenantId: textOption({
    flag: 'prometheus.azuread.workload-identity.tenant-id',
    value: 'ID',
    help: 'Tenant of the identity, instead of AZURE_TENANT_ID.',
  }),
  prometheusAzureTokenFile: textOption({
    flag: 'prometheus.azuread.workload-identity.token-file-path',
    value: 'FILE',
    help: 'File with the token of the service account, instead of AZURE_FEDERATED_TOKEN_FILE.',
  }),
  prometheusAzureCloud: option({
    flag: 'prometheus.azuread.cloud',
    value: 'NAME',
    default: 'AzurePublic',
    schema: z.enum(
      ['AzurePublic', 'AzureChina', 'AzureGovernment'],
      'must be AzurePublic, AzureChina or AzureGovernment',
    ),
    help: 'Cloud of the workspace: AzurePublic, AzureChina or AzureGovernment.',
  }),
  prometheusGoogleIam: flagOption({
    flag: 'prometheus.google-iam',
    help: 'Log in to Google Cloud Managed Service for Prometheus with Application Default Credentials, such as the workload identity of the pod.',
  }),
  prometheusGoogleCredentialsFile: textOption({
    flag: 'prometheus.google-iam.credentials-file',
    value: 'FILE',
    help: 'JSON file with Google credentials, instead of the default ones.',
  }),
} as const satisfies OptionTable;

type LoginKey = keyof typeof loginOptions;
type LoginSettings = Partial<Settings<typeof loginOptions>>;

/** The setting that turns each login on. */
const switches = {
  sigv4: 'prometheusSigv4Region',
  oauth2: 'prometheusOauth2TokenUrl',
  azure: 'prometheusAzureWorkloadIdentity',
  google: 'prometheusGoogleIam',
} as const satisfies Record<string, LoginKey>;

export type LoginName = keyof typeof switches;
export const loginNames = Object.keys(switches) as readonly LoginName[];

function isSet(settings: LoginSettings, key: LoginKey): boolean {
  const value = settings[key];
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

export function usesLogin(settings: LoginSettings, name: LoginName): boolean {
  return isSet(settings, switches[name]);
}

export function loginFlag(name: LoginName): string {
  return `--${loginOptions[switches[name]].flag}`;
}

function needing(needed: LoginKey, keys: readonly LoginKey[]): Combination<typeof loginOptions>[] {
  const { flag, value } = loginOptions[needed];
  return keys.map((key) => ({
    // An invalid setting is absent here, and has its own message.
    isBroken: (settings) => isSet(settings, key) && needed in settings && !isSet(settings, needed),
    problem: `--${loginOptions[key].flag} needs --${flag}${value === 'BOOL' ? '=true' : ''}`,
  }));
}

export const loginCombinations: readonly Combination<typeof loginOptions>[] = [
  ...needing(switches.sigv4, ['prometheusSigv4Profile', 'prometheusSigv4RoleArn']),
  ...needing('prometheusSigv4RoleArn', ['prometheusSigv4ExternalId']),
  ...needing('prometheusOauth2ClientId', [switches.oauth2]),
  ...needing('prometheusOauth2ClientSecretFile', [switches.oauth2]),
  ...needing(switches.oauth2, [
    'prometheusOauth2ClientId',
    'prometheusOauth2ClientSecretFile',
    'prometheusOauth2Scopes',
    'prometheusOauth2EndpointParams',
  ]),
  ...needing(switches.azure, [
    'prometheusAzureClientId',
    'prometheusAzureTenantId',
    'prometheusAzureTokenFile',
  ]),
  ...needing(switches.google, ['prometheusGoogleCredentialsFile']),
];
