/** Any of these annotations discards all of Istio's default amounts. Without a CPU request, an autoscaler on CPU stops working. */
const istio =
  'Istio (all four annotations: sidecar.istio.io/proxyMemory, proxyMemoryLimit, proxyCPU and proxyCPULimit)';

/** Containers that admission webhooks inject, by their default names. Their resources are set in the injector. */
const injectedContainers: Readonly<Record<string, string>> = {
  'istio-proxy': istio,
  'istio-init': istio,
  'linkerd-proxy': 'Linkerd (annotations config.linkerd.io/proxy-memory-request and -limit)',
  'linkerd-init': 'Linkerd',
  'vault-agent': 'Vault Agent (annotations vault.hashicorp.com/agent-requests-mem and agent-limits-mem)',
  'vault-agent-init': 'Vault Agent (annotations vault.hashicorp.com/agent-requests-mem and agent-limits-mem)',
  'consul-dataplane': 'Consul',
  daprd: 'Dapr (annotations dapr.io/sidecar-memory-request and sidecar-memory-limit)',
  'aws-xray-daemon': 'AWS X-Ray',
  'cloud-sql-proxy': 'Cloud SQL Proxy Operator',
  'otc-container': 'OpenTelemetry Operator',
  'datadog-agent-injected': 'Datadog Admission Controller',
  'kuma-sidecar': 'Kuma',
};

export function injectorOf(container: string): string | undefined {
  return Object.hasOwn(injectedContainers, container) ? injectedContainers[container] : undefined;
}
