import { Absent } from './layout.tsx';

interface Loaded {
  readonly data?: object | undefined;
  readonly error?: Error | undefined;
}

/** Evictions and kills have one source, so what keeps both away is said once. */
export function AbsentEnds({ evictions, kills }: Readonly<Record<'evictions' | 'kills', Loaded>>) {
  if (evictions.data) return kills.data ? null : <Absent error={kills.error} what="OOM kills" />;
  if (kills.data) return <Absent error={evictions.error} what="evictions" />;
  return <Absent error={evictions.error ?? kills.error} what="evictions and OOM kills" />;
}
