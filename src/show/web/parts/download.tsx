import { useState } from 'preact/hooks';
import { fileNameIn } from '../../../rank/cluster/names/names.ts';
import { ProblemError, problemIn } from '../service.tsx';

const timeoutMs = 60_000;

function causeOf(error: unknown): string {
  if (error instanceof ProblemError) return error.message;
  return error instanceof Error && error.name === 'TimeoutError'
    ? 'there was no answer within a minute. Check Prometheus, or run evictrank review.'
    : 'the service does not respond';
}

/** A button for a download that takes a while or may be refused. A link would show neither the wait nor the reason. */
export function Download({ label, path, file }: Readonly<Record<'label' | 'path' | 'file', string>>) {
  const cluster = new URLSearchParams(path.split('?')[1]).get('cluster');
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<{ readonly path: string; readonly cause: string }>();
  async function save(): Promise<void> {
    if (isBusy) return;
    setBusy(true);
    setFailure(undefined);
    try {
      const response = await fetch(path, { signal: AbortSignal.timeout(timeoutMs) });
      if (!response.ok) throw await problemIn(response);
      const href = URL.createObjectURL(await response.blob());
      Object.assign(document.createElement('a'), { href, download: fileNameIn(file, cluster) }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60_000);
    } catch (error) {
      setFailure({ path, cause: causeOf(error) });
    } finally {
      setBusy(false);
    }
  }
  return (
    <>
      <button type="button" class="button" aria-disabled={isBusy} onClick={save}>
        {isBusy ? 'Preparing…' : label}
      </button>
      {failure?.path === path && (
        <p role="alert" class="notice tone-warning">
          No download: {failure.cause}
        </p>
      )}
    </>
  );
}
