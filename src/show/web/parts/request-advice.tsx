import type { ComponentChildren } from 'preact';
import type { RequestAdvice } from '../../answers/workloads/request-advice.ts';
import { CopyButton } from './fields.tsx';

/** Explains the amount, and shows the YAML that sets it, because users who get a ratio alert may not have the kubectl plugin. */
export function AdviceDetails({
  advice: { why, note, yaml },
}: {
  readonly advice: RequestAdvice;
}): ComponentChildren {
  return (
    <>
      {why && <p>{why}</p>}
      {note && <p>{note}</p>}
      {yaml && (
        <div class="step">
          <div>
            <pre>{yaml}</pre>
            <p class="minor">
              Merge this into its manifest, or use it as a patch for kustomize. If an operator owns the
              workload, set the amounts in the operator's resource instead.
            </p>
          </div>
          <CopyButton label="Copy YAML" text={yaml} />
        </div>
      )}
    </>
  );
}
