import type { LoginName } from '../../config/login-settings.ts';
import type { Credential } from '../connection.ts';
import type { LoginContext } from './credential.ts';

export interface LoginMethod {
  readonly title: string;
  /** The vendors' libraries are large, so each is loaded on first use. */
  load(): Promise<{ logIn(context: LoginContext): Promise<Credential> }>;
  /** The remedy if the login fails. */
  readonly ifFailed: string;
  /** The remedy if the backend answers 401 or 403. */
  readonly ifDenied: string;
  /** Hosts that need this login. */
  readonly hosts?: RegExp;
}

export const loginMethods: Readonly<Record<LoginName, LoginMethod>> = {
  sigv4: {
    title: 'AWS',
    load: () => import('./sigv4.ts'),
    ifFailed: 'check the AWS profile or the role of the service account, and the trust policy of the role',
    ifDenied:
      'check --prometheus.sigv4.region, the clock, and that the AWS identity has aps:QueryMetrics on the workspace',
    hosts: /(^|\.)aps-workspaces[.-]/,
  },
  oauth2: {
    title: 'OAuth 2.0',
    load: () => import('./oauth2.ts'),
    ifFailed: 'check --prometheus.oauth2.token-url, the client ID, its secret and the scopes',
    ifDenied:
      'check --prometheus.oauth2.scopes, the audience in --prometheus.oauth2.endpoint-params, and the tenant',
  },
  azure: {
    title: 'Azure',
    load: () => import('./azure.ts'),
    ifFailed:
      'check the pod label azure.workload.identity/use, the client ID of the service account, and the federated credential of the identity',
    ifDenied:
      'check --prometheus.azuread.cloud, and that the identity has the role Monitoring Data Reader on the workspace',
    hosts: /\.prometheus\.monitor\.azure\.(com|cn|us)$/,
  },
  google: {
    title: 'Google',
    load: () => import('./google.ts'),
    ifFailed:
      'check the workload identity of the pod or the credentials file, or run gcloud auth application-default login',
    ifDenied: 'check that the identity has roles/monitoring.viewer in the project of the URL',
    hosts: /^monitoring\.googleapis\.com$/,
  },
};
