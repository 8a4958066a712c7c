/** Keeps resources open that exist only during a callback, so that several readers can share them. */

type WithResource<Resource> = (use: (resource: Resource) => Promise<void>) => Promise<void>;

export interface KeptOpen<Resource> {
  /** Opens the resource of a key only once. A failure is kept too. */
  open(key: string, withResource: WithResource<Resource>): Promise<Resource>;
  /** Closes all resources. They are opened again when they are needed. */
  reset(): Promise<void>;
  /** Closes them for good. A reader that outlives a failure could otherwise leave one open. */
  close(): Promise<void>;
}

export function keptOpen<Resource>(): KeptOpen<Resource> {
  const opened = new Map<string, Promise<Resource>>();
  const closers: (() => Promise<void>)[] = [];
  let isClosed = false;
  function start(withResource: WithResource<Resource>): Promise<Resource> {
    const [ready, done] = [Promise.withResolvers<Resource>(), Promise.withResolvers<void>()];
    const closed = withResource((resource) => {
      ready.resolve(resource);
      return done.promise;
    }).catch(ready.reject);
    closers.push(() => {
      done.resolve();
      return closed;
    });
    return ready.promise;
  }
  async function reset(): Promise<void> {
    opened.clear();
    await Promise.all(closers.splice(0).map((close) => close()));
  }
  return {
    open: (key, withResource) =>
      isClosed
        ? Promise.reject(new Error('already closed'))
        : opened.getOrInsertComputed(key, () => start(withResource)),
    reset,
    close() {
      isClosed = true;
      return reset();
    },
  };
}
