/** What to ask for if a text doesn't show a cause. */

const sources = [
  {
    command: 'kubectl describe pod NAME',
    // A pod as YAML or JSON shows no more than its description.
    sign: /^\s{0,80}(?:Containers|QoS Class):|\b(?:containerStatuses|qosClass)"?:/m,
  },
  { command: 'kubectl get events', sign: /LAST SEEN|\b(?:involvedObject|regarding)"?:|^\s{0,80}Events:/m },
  { command: 'journalctl -u kubelet', sign: /\bkubelet\[\d+\]|\w\.go:\d+/ },
] as const;

/** Returns the next step. It doesn't ask for output that the text already contains. */
export function askForMore(text: string): string {
  const command = sources.find(({ sign }) => !sign.test(text))?.command;
  return command === undefined
    ? 'run evictrank evictions to list the evictions of the cluster'
    : `pass the output of ${command}`;
}
