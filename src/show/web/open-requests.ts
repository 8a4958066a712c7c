/** The requests of the current view that have no answer yet, or that failed. `useResource` enters each, so no view can omit one. */
import { useLayoutEffect, useState } from 'preact/hooks';

export interface OpenRequest {
  /** Completes "Loading …". */
  readonly what: string;
  /** Undefined while it loads. */
  readonly error: Error | undefined;
}

const open = new Set<OpenRequest>();
const listeners = new Set<(requests: readonly OpenRequest[]) => void>();

function announce(): void {
  for (const listener of listeners) listener([...open]);
}

/** Lists the request for as long as its component is shown, and `isOpen` is true. */
export function useListed(isOpen: boolean, { what, error }: OpenRequest): void {
  // A layout effect runs before the browser draws, so a view never appears without its open requests.
  useLayoutEffect(() => {
    if (!isOpen) return undefined;
    const request = { what, error };
    open.add(request);
    announce();
    return () => {
      open.delete(request);
      announce();
    };
  }, [isOpen, what, error]);
}

export function useOpenRequests(): readonly OpenRequest[] {
  const [requests, setRequests] = useState<readonly OpenRequest[]>([]);
  useLayoutEffect(() => {
    listeners.add(setRequests);
    setRequests([...open]);
    return () => listeners.delete(setRequests);
  }, []);
  return requests;
}
